package decider

import (
	"errors"
	"slices"

	"github.com/quorate/quorate/regional/core/decider/internal/outage"
)

// After a long outage, the store holds tokens that agents have admitted from memory, and not charged yet. Until they
// have, a token or leaky bucket admits a request only if the agent's own bucket does: see outage.MayHoldSpentTokens.
// A bounded window goes on with remote charges meanwhile.
//
// That concerns only these rate limits. The store still decides the budgets of the same request, because an agent that
// reaches its store fetches no allowances for its fallback.

// storeAnswers reports whether a request has come to the fallback although the store could decide its other limits.
func (t *task) storeAnswers() bool {
	return errors.Is(t.err, errNotAsked) && !t.e.outage.Down() && !t.e.bypassesStore(&t.plan)
}

// isLeftToStore reports whether an item is a budget that the fallback denies, and that the store can still decide.
func (t *task) isLeftToStore(it *item) bool { return it.budget && it.over() && t.storeAnswers() }

// leaveBudgetsToStore prepares a store call for a request that the fallback denies, if the store can decide its
// budgets, and unpaid hits cover its rate limits. It reports whether it has, which is at most once for a request.
func (t *task) leaveBudgetsToStore() (ok bool) {
	items := t.enforced.items
	if t.remote.hasLeftFallback || !slices.ContainsFunc(items, t.isLeftToStore) || t.owesAny() {
		return false
	}
	isDenied := func(it *item) bool {
		return it.count.early != "" || it.over() && !it.budget && !t.mayAdmitUnpaid(it)
	}
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		if slices.ContainsFunc(items, isDenied) {
			return
		}
		for _, it := range items {
			if it.over() && !it.budget {
				t.admitUnpaid(b, it)
				t.remote.unpaidKeys = append(t.remote.unpaidKeys, it.ask.Key)
			}
		}
		ok = true
	})
	if ok {
		t.remote.hasLeftFallback = true
		t.degraded = false
		t.askAgain(&t.enforced)
	}
	return ok
}

// reserveParts takes the costs of the next store call from the agent's own buckets, if the store may lack charges. It
// returns the items that it has taken. ok is false if a bucket lacks its cost, and then the fallback must decide.
func (t *task) reserveParts(g *group) (reserved []*item, ok bool) {
	mayLackCharges := t.e.outage.IsCatchingUp(t.now) || t.e.outage.HasDebts()
	if !mayLackCharges || g.shadow {
		return nil, true
	}
	if slices.ContainsFunc(t.last.items, t.awaitsApprovals) {
		return nil, false
	}
	for _, it := range t.last.items {
		if t.keepsToPart(it) {
			reserved = append(reserved, it)
		}
	}
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		isShort := func(it *item) bool { return !t.judgeLocally(b, it, t.onStoreFailure(it)).Admitted }
		if slices.ContainsFunc(reserved, isShort) {
			return
		}
		for _, it := range reserved {
			b.Reserve(t.boundedAsk(it), t.onStoreFailure(it))
		}
		ok = true
	})
	return reserved, ok
}

// awaitsApprovals reports whether an item is a window of which the store may hold tokens that the leader has approved.
func (t *task) awaitsApprovals(it *item) bool {
	if it.ask.Cost <= 0 || it.ask.Settle || it.paidRemotely || t.e.remote == nil || !isLongWindow(it.limit) {
		return false
	}
	mayLackApprovals := t.e.agents() > 1 || t.e.remote.approvals.Len() > 0
	return mayLackApprovals && t.hasBoundedPolicy(it) && t.e.outage.IsCatchingUp(t.now)
}

// keepsToPart reports whether the store may hold tokens of an item that were admitted from memory.
func (t *task) keepsToPart(it *item) bool {
	if it.ask.Cost <= 0 || it.ask.Settle || it.paidRemotely || it.budget || !isBucket(it.limit) {
		return false
	}
	return t.e.outage.MayHoldSpentTokens(t.now, it.ask.Key, t.onStoreFailure(it), t.e.agents())
}

// endReservations commits what reserveParts has taken if the store has admitted the request, and else releases it.
func (t *task) endReservations(reserved []*item, isAdmitted bool) {
	if len(reserved) == 0 {
		return
	}
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		for _, it := range reserved {
			if isAdmitted {
				b.Commit(&it.ask)
			} else {
				b.Release(&it.ask, t.onStoreFailure(it))
			}
		}
	})
}
