package decider

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// This file has the stages that check a request against the store, and charge it. The enforced rules are one group, and
// the shadow (dry-run) rules another. A group has a count for each rule and key, and a count has an item for each limit
// (outcome.go). Usually one atomic store call decides a whole group.

// ask is the stage that checks and charges the enforced rules.
func (t *task) ask(ctx context.Context) stage {
	var result askResult
	t.err = nil
	if !t.over() { // else it is denied whatever the store would say
		result, t.err = t.chargeOrDeny(ctx, &t.enforced)
	}
	switch {
	case t.err != nil:
		return stageDiagnose
	case t.over() || result == awaitsLease:
		return stageWait
	}
	t.observe(&t.enforced, false)
	return stageShadow
}

// shadow is the stage that counts the shadow rules, whatever the enforced rules have decided. It never changes the
// decision. A store error does not fail the request, and is not retried, because the tokens may have been charged.
func (t *task) shadow(ctx context.Context) stage {
	if g := &t.shadows; len(g.counts) > 0 {
		_, t.err = t.chargeOrDeny(ctx, g)
		if t.err != nil {
			if t.timeoutOf(ctx, t.err) != deadlineTooShort {
				t.e.cfg.Failed(t.err)
			}
		} else if keys, timeout := t.coldKeys(g); !t.over() && t.suspend(keys, timeout, stageShadow) {
			t.observe(g, true)
			return stageSuspend
		} else {
			t.observe(g, false)
		}
	}
	return stageRecord
}

// askResult says whether asking for a group has decided it.
type askResult uint8

const (
	decided       askResult = iota // the request is denied, or what it needs is charged
	awaitsLease                    // nothing is charged yet, because a quota rule that denies may get a lease
	deniedByCache                  // the cache has denied a key for which a lease may come
)

// chargeOrDeny decides the counts of a group that are neither charged nor denied yet. A cached denial may be stale, so
// it is no reason to wait for a lease. After deniedByCache this asks the store itself, and never returns that result.
func (t *task) chargeOrDeny(ctx context.Context, g *group) (askResult, error) {
	result, err := t.askUntilDecided(ctx, g)
	if result != deniedByCache {
		return result, err
	}
	t.askAgain(g)
	return t.askUntilDecided(ctx, g)
}

// askUntilDecided sends the undecided counts of a group to the store, which charges all or none. A denial need not be
// final: shadow rules never deny, and rules in quota_mode deny only if none has room. Then it asks again without the
// counts that denied, and without their quota groups. Only the last call charges anything.
func (t *task) askUntilDecided(ctx context.Context, g *group) (askResult, error) {
	if !g.shadow {
		if t.owesAny() {
			t.gather(g)
			return decided, errNotAsked
		}
		if err := t.denyLate(ctx); err != nil || t.over() {
			return decided, err
		}
	}
	for t.gather(g) {
		t.last.patient = !g.shadow && t.needsStore()
		t.last.sendBy = t.sendBy(ctx, g)
		reserved, ok := t.reserveParts(g)
		if !ok {
			return decided, errNotAsked
		}
		res, err := t.send(ctx, &t.last)
		t.endReservations(reserved, err == nil && res.Admitted && !t.isCheckOnly())
		if err != nil {
			t.path, t.blocked, t.last.asks = slowPath, res.Waited, nil // the store may still be reading the asks
			return decided, err
		}
		t.setVerdicts(&res)
		if res.Admitted {
			break
		}
		switch cold := t.noteDenials(g); {
		case cold && res.Copied:
			return deniedByCache, nil
		case g.shadow:
		case t.over():
			return decided, nil
		case t.mayWait:
			// Other quota rules admit the request. But first wait for the leases of those that deny, or the
			// first request of a small quota would be charged to the others.
			if keys, _ := t.coldKeys(g); len(keys) > 0 {
				return awaitsLease, nil
			}
		}
	}
	return decided, nil
}

// gather builds t.last, the next store call, from the undecided counts of a group. It reports whether there are any.
func (t *task) gather(g *group) bool {
	t.last = t.last.emptied()
	for _, c := range g.counts {
		if !c.open() {
			continue
		}
		for i := range c.items {
			it := &c.items[i]
			if t.applyPayment(it) {
				t.last.addProbe(it)
			} else {
				t.last.add(it, it.question)
			}
			switch {
			case t.e.cache == nil || it.budget:
			case g.again, it.paidRemotely:
				t.last.handles = append(t.last.handles, cache.Handle{})
			case t.path == slowPath:
				t.last.handles = append(t.last.handles, it.copies.WithoutTokens())
			default:
				t.last.handles = append(t.last.handles, it.copies)
			}
		}
	}
	if len(t.meters) > 0 {
		t.carryMeters(g)
	}
	return len(t.last.items) > 0
}

// needsStore reports whether the next call gets the store's longer timeout (Take.Patient). It does if the in-memory
// fallback might deny the request, or would charge a settlement a second time. Once an outage has begun, it does only
// if the fallback would deny the request now.
func (t *task) needsStore() bool {
	strict := func(it *item) bool {
		return it.ask.Cost > 0 && !it.ask.Settle && it.limit.OnStoreFailure != rules.OnStoreFailureAllow && !it.count.meter
	}
	return (t.req.Settle || slices.ContainsFunc(t.last.items, strict)) && (!t.e.outage.Down() || t.untilLocalTokens() > 0)
}

// setVerdicts copies the verdicts of a take to the items of t.last. An answer from the store itself, and not from the
// cache, also ends an outage.
func (t *task) setVerdicts(res *enforce.TakeResult) {
	if !res.Copied {
		t.path = slowPath
	} else if res.Admitted {
		t.path = max(t.path, fastPath)
	}
	if !res.Copied {
		t.snap.saw(res.Now)
		t.e.outage.End(t.now)
	}
	basis := t.e.basisAt(t.snap.now())
	for i, it := range t.last.items {
		it.count.charged = res.Admitted && !it.count.isCheck
		if v := &res.Verdicts[i]; !res.Copied || v.Holding != 0 { // else a cached denial of another key has answered
			it.setVerdict(v, basis)
			it.answeredAt = res.Now
		}
	}
	if !res.Admitted && !slices.ContainsFunc(t.last.items, (*item).over) {
		// A store that denies must say which bucket did. This one did not: deny all.
		for _, it := range t.last.items {
			it.state = short
		}
	}
}

// owesAny reports whether an enforced key has tokens that were admitted during an outage, and are not charged to the
// store yet. The store would hand them out again, so the in-memory fallback keeps deciding such a request.
func (t *task) owesAny() bool {
	return t.e.outage.HasDebts() && slices.ContainsFunc(t.enforced.items, t.owes)
}

// owes is owesAny for one item. Under local_full and bounded, requests return to the store at once. Only a refund
// stays in memory, where the charge that it reverses still is.
func (t *task) owes(it *item) bool {
	debt := t.e.outage.DebtOf(it.ask.Key)
	return debt.Local || it.ask.Cost < 0 && debt.Unsent
}
