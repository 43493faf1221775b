package decider

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/core/decider/internal/remotecharge"
)

// Under on_store_failure: bounded, the first of these that can pays for a request:
//
//  1. the agent's part of the region's share;
//  2. a remote charge. It names no session, because the region's ends some seconds into the outage. If no bucket can
//     pay it, the leader approves it from a tally of what is stranded in this region (store_down_approvals.go);
//  3. one unpaid hit, if no remote charge can be made or none is answered. A remote charge repays it later.
//
// Each can exceed the limit only by a constant: docs/internals/design.md adds them up. A store that answers can need
// the same charges, and routeOf says when.

// longestPause bounds for how long a key makes no charge after the leader has denied one.
const longestPause = time.Second

// route says how a limit that denies a request can still be paid.
type route uint8

const (
	// viaSession is the usual way: a lease, or a remote charge in the region's session (remote_charge.go).
	viaSession route = iota
	// viaOthers is a charge without a session, because no lease can be expected. The region's store can spend all that it
	// holds, so only the buckets and tallies of others may pay.
	viaOthers
	// viaOwnTally is a charge without a session that the region's own tally may approve.
	viaOwnTally
	// viaNewSession is viaOwnTally, unless the store has just been replaced, and is about to get a session.
	viaNewSession
)

// routeOf chooses the route of an item, by where its verdict is from and by the state of the store.
func (t *task) routeOf(it *item) route {
	isHealthy := t.e.outage.State(t.now) == outage.Healthy
	switch {
	case it.basis == local, it.basis == unasked:
		return viaOwnTally
	case !isHealthy && isWindow(it.limit) && it.connected():
		// A window makes no charge in a session, and no lease arrives while one node of a Redis Cluster is down.
		return viaOthers
	case !isHealthy && (isWindow(it.limit) || it.v.Level < 0):
		// A bucket in debt repays what the agents have admitted from memory, so nobody can spend its refill. The tally has
		// that usage too, and approves only a client who is within their limit.
		return viaOwnTally
	case !it.connected():
		return viaNewSession
	case !isHealthy && t.hasBoundedPolicy(it) && t.remote.hasStrandedCharge():
		// The store has recovered while the request waited. The outage's debts can leave a bucket above 0, and yet short.
		return viaOwnTally
	case it.advice == quota.AdviseTally:
		return viaOthers
	default:
		return viaSession
	}
}

// hasStrandedCharge reports whether the request has made a charge that the region's own tally could approve.
func (s *remoteState) hasStrandedCharge() bool {
	return slices.ContainsFunc(s.charges, func(c *remotecharge.Charge) bool { return c.StoreFailed })
}

// isStranded reports whether a tally may stand in for what the region holds.
func (r route) isStranded() bool { return r == viaOwnTally || r == viaNewSession }

// chargeWithoutSession makes a remote charge for each limit that denies a request or is overpromised, unless the
// session is the route of all. ok is false if the denial stands for now.
func (t *task) chargeWithoutSession(ctx context.Context) (next stage, ok bool) {
	needsNoSession := func(it *item) bool { return it.over() && t.routeOf(it) != viaSession }
	overpromised := t.payableOverpromised()
	if len(overpromised) == 0 && !slices.ContainsFunc(t.enforced.items, needsNoSession) {
		return 0, false
	}
	denied := t.payableDenials(ctx)
	awaitsSession := func(it *item) bool { return t.routeOf(it) == viaNewSession }
	switch {
	case len(denied) == 0:
		return 0, false
	case slices.ContainsFunc(denied, awaitsSession) && t.waitForSession():
		t.observe(&t.enforced, true)
		return stageSuspend, true
	case t.discardCached(denied):
		return stageAsk, true
	}
	t.remote.withoutStore = t.degraded
	return stageAwaitCharge, t.openCharges(append(denied, overpromised...), withoutSession) == byCharge
}

// payableOverpromised returns the overpromised limits of a request that charges without a session may pay for.
func (t *task) payableOverpromised() (all []*item) {
	if !t.mayChargeRemotely() {
		return nil
	}
	for _, it := range t.reliedOn() {
		if t.isOverpromised(it) && t.isPayable(it) {
			all = append(all, it)
		}
	}
	return all
}

// isOverpromised reports whether a limit that admits a request now will deny it after its payments, because requests
// that already wait rely on the same tokens, and no lease will bring more.
func (t *task) isOverpromised(it *item) bool {
	t.e.elsewhere.set(t.now, it)
	return t.routeOf(it) != viaSession && it.v.Level < t.e.remote.risks.Promised(it.ask.Key)+need(&it.ask)
}

// payableDenials returns the limits that deny a request, if charges without a session may pay for all of them.
func (t *task) payableDenials(ctx context.Context) (denied []*item) {
	if ctx.Err() != nil || !t.mayWait || !t.mayChargeRemotely() {
		return nil
	}
	for _, it := range t.enforced.items {
		switch {
		case it.count.early == "" && t.isLeftToStore(it):
		case it.count.early != "":
			return nil
		case !it.over():
		case it.v.Holding == bucket.Denied, !t.willChargeRemotely(it):
			return nil
		default:
			denied = append(denied, it)
		}
	}
	return denied
}

// willChargeRemotely reports whether a charge without a session would be made for an item that denies now.
func (t *task) willChargeRemotely(it *item) bool { return t.isPayable(it) && t.e.remote.client.IsUp() }

// isPayable reports whether a charge without a session may pay for a denied item.
func (t *task) isPayable(it *item) bool {
	if !t.mayBePaidElsewhere(it) || !t.canAwaitCharge(it) || t.remote.chargeOf(it.ask.Key) != nil {
		return false
	}
	return t.timeLeft(t.longestChargeWait(it)) > t.transit()
}

// mayBePaidElsewhere reports whether an item may get a remote charge or an unpaid hit. After the leader has denied a
// charge, its key gets neither for half of the time in which the cost refills, so that a spent client does not occupy
// it.
func (t *task) mayBePaidElsewhere(it *item) bool {
	if t.e.remote == nil || !t.hasBoundedPolicy(it) || t.admissionPolicy(it) == rules.OnStoreFailureDeny {
		return false
	}
	since, wasDenied := t.e.remote.deniedKeys(t.routeOf(it).isStranded()).Since(t.now, it.ask.Key)
	refill, _ := remotecharge.Steady(it.limit.Capacity).TimeTo(0, it.ask.Cost)
	return !wasDenied || since >= min(refill.Duration()/2, longestPause)
}

// hasBoundedPolicy reports whether an item is a strict rate limit with on_store_failure: bounded.
func (t *task) hasBoundedPolicy(it *item) bool {
	return isStrictRate(it.limit) && it.limit.StoreFailure() == rules.OnStoreFailureBounded
}

// pauseDeniedKeys begins that pause for the keys of the request's denied charges without a session.
func (t *task) pauseDeniedKeys() {
	for _, charge := range t.remote.charges {
		if !isDeniedWithoutSession(charge) {
			continue
		}
		t.e.remote.deniedKeys(charge.StoreFailed).Note(t.now, charge.ID.Key)
		if charge.StoreFailed {
			t.e.remote.spent.Note(t.now, charge.ID.Key)
		}
	}
}

func isDeniedWithoutSession(charge *remotecharge.Charge) bool {
	outcome, _ := charge.Outcome()
	return outcome == quota.ChargeDenied && charge.ID.Session == 0
}

// deniedKeys returns where a denied charge is remembered. One that the region's tally could not approve must not pause
// those of the next outage.
func (r *Remote) deniedKeys(isStranded bool) *remotecharge.KeyTimes {
	if isStranded {
		return &r.deniedByTally
	}
	return &r.deniedByOthers
}

// resumeWithoutStore returns the stage after the results of the fallback's charges have come.
func (t *task) resumeWithoutStore() stage {
	if t.storeAnswers() {
		t.degraded = false
		return stageAsk // it can decide the request's other limits
	}
	return stageFallBack
}

// mayAdmitUnpaid reports whether an item that nothing has paid for may be admitted all the same.
func (t *task) mayAdmitUnpaid(it *item) bool {
	a := &it.ask
	if !t.mayBePaidElsewhere(it) || it.count.early != "" || len(a.Key) > quota.MaxChargedKey {
		return false
	}
	if charge := t.remote.chargeOf(a.Key); charge != nil {
		if outcome, _ := charge.Outcome(); outcome == quota.ChargeDenied {
			return false
		}
	}
	return a.Cost > 0 && a.Cost <= it.hit() && !t.isCheckOnly() && t.e.remote.unpaid.MayAdd(a.Key)
}

// hit returns the cost of one hit.
func (it *item) hit() quota.Tokens { return it.limit.Cost(quota.Token) }

// admitUnpaid records that an item is admitted before its payment. The hit is old when an unused limit has had the time
// to fill, and then to refill a hit for every agent of every region.
func (t *task) admitUnpaid(b outage.Buckets, it *item) {
	r := t.e.remote
	a := &it.ask
	if t.isBounded(it) {
		b.BeginSaving(a)
	}
	allUnpaid := a.Cost * quota.Tokens(t.e.agents()) * quota.Tokens(max(1, len(t.snap.Shares)))
	age, _ := remotecharge.Steady(it.limit.Capacity).TimeTo(-min(allUnpaid, quota.MaxTokens), it.limit.Burst)
	now := r.cfg.Now() // t.now lacks the time that the request has spent in store calls
	r.unpaid.Add(now, a.Key, a.Cost, now+age.Duration())
	r.cfg.Count(quota.ChargeID{Key: a.Key, Cost: a.Cost}, "credit")
	r.cfg.Send()
}

// boundedAsk returns what an item asks of its in-memory bucket.
func (t *task) boundedAsk(it *item) outage.BoundedAsk {
	a := outage.BoundedAsk{Ask: &it.ask}
	if t.e.remote == nil || t.e.remote.unpaid.Has(it.ask.Key) {
		a.SavesUpTo = it.hit()
	}
	return a
}

// repayer implements remotecharge.Repayer.
type repayer struct{ *Remote }

func (r repayer) LimitOf(k quota.Key) (ruleID string, c quota.Capacity, ok bool) {
	rule, limit := r.e.InForce().Set.LimitOf(k)
	if limit == nil || !isStrictRate(limit) || limit.InFixedWindows() && hasEnded(k, r.e.cfg.Wall()) {
		return "", c, false
	}
	if rule != nil { // an override needs no rule
		ruleID = rule.ID
	}
	return ruleID, limit.Capacity, true
}

func (r repayer) Ended(id quota.ChargeID, isPaid bool) {
	if isPaid {
		r.cfg.Count(id, "repaid")
	} else {
		r.cfg.Count(id, "waived")
	}
}
