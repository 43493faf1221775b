package enforce

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/demand"
	"github.com/quorate/quorate/regional/enforce/internal/remotecharge"
)

// If one strict token bucket denies a request, another bucket of that limit may pay its cost, in one round trip. The
// request then goes to the store again, which charges its other limits. A request makes at most one remote charge.

const (
	// minPatience is the shortest wait for which a caller counts as patient, however near the coordinators are.
	minPatience = 250 * time.Millisecond
	// largeBucket is the size, in requests, from which a bucket gets its next lease before it is empty.
	largeBucket = 64
	// largeRate is the limit, in requests a second, above which too many requests arrive in one round trip.
	largeRate = 250
	// safeMargin is for how many requests the other limits must have tokens if a lost payment would matter.
	safeMargin = 16
)

// remoteState is the part of a task that concerns its remote charge.
type remoteState struct {
	// patience is how long the caller can wait in all. It is 0 if the request can make no charge.
	patience time.Duration
	charge   *remotecharge.Charge // nil until it has made one
	until    time.Duration        // when it stops waiting for the result
}

// notePatience notes how long the caller can wait. It leaves time for the answer, as Leases.Await does.
func (t *task) notePatience(ctx context.Context) {
	if !t.mayWait || t.e.remote == nil || !t.snap.hasRemoteCharges() {
		return
	}
	t.remote.patience = longestDefaultWait
	if _, ok := ctx.Deadline(); ok {
		left := t.e.remote.cfg.TimeLeft(ctx)
		t.remote.patience = min(longestDefaultWait, left-min(left/4, 100*time.Millisecond))
	}
}

// isPatient reports whether requests like this one can do without tokens in their own region.
func (t *task) isPatient(it *item) bool {
	if t.remote.patience < minPatience || it.needsLease || !t.isPlainCharge(it) {
		return false
	}
	roundTrip := t.e.view.Load().RoundTrip
	patience := min(t.remote.patience, t.longestWait(it))
	return patience >= max(minPatience, roundTrip*6/5) && t.mayLosePayment(it)
}

// isPlainCharge reports whether an item only takes tokens from a strict token bucket. Debts, refunds, delays, queues
// and held leases all need a bucket in the region.
func (t *task) isPlainCharge(it *item) bool {
	l, a, c := it.limit, &it.ask, it.count
	switch {
	case it.budget || !isStrictBucket(l) || len(a.Key) > quota.MaxChargedKey:
		return false
	case l.Shape || l.OnColdStart == rules.OnColdStartAdmit || l.OnDisconnect == rules.OnDisconnectHold:
		return false
	case a.Cost <= 0 || a.Debt > 0 || a.Settle || it.countsDenied():
		return false
	case t.req.Reserves || t.req.Waits:
		return false
	}
	return !c.quota && !c.rule.Shadow && !t.e.cfg.ShadowMode
}

// mayLosePayment weighs the risk that another limit denies the request after it was paid for. The loss must be
// harmless, because the cost refills within a second, or unlikely, because the other limits have plenty.
func (t *task) mayLosePayment(it *item) bool {
	refill, _ := it.limit.TimeTo(0, it.ask.Cost)
	return !slices.ContainsFunc(t.enforced.items, func(other *item) bool {
		if other == it || other.basis == unasked || other.v.Level/safeMargin >= other.ask.Cost {
			return false
		}
		return refill > quota.Second || other.preventsCharge(it)
	})
}

// preventsCharge reports whether this item's denial leaves another limit to leases. Nothing is charged remotely while
// two limits deny, so all but the one that fills soonest need a lease.
func (it *item) preventsCharge(of *item) bool {
	return it.over() && (it.count.quota || !it.budget && it.maxWait() <= of.maxWait())
}

// soleDenial returns the only item that denies the request, nil if there are none or several.
func (t *task) soleDenial() (denied *item) {
	for _, it := range t.enforced.items {
		if it.count.early != "" || it.over() && denied != nil {
			return nil
		}
		if it.over() {
			denied = it
		}
	}
	return denied
}

// chargeRemotely continues a denied request. ok is false if it is left to leases.
func (t *task) chargeRemotely() (next stage, ok bool) {
	it := t.soleDenial()
	if it == nil || it.state != short || !it.connected() || !t.isPatient(it) {
		return 0, false
	}
	if t.remote.charge != nil {
		outcome, _ := t.remote.charge.Outcome()
		return t.denyIf(outcome == quota.ChargeDenied)
	}
	holdsRequest := it.v.Capacity.Burst >= it.ask.Cost
	if it.advice == quota.AdviseDeny && holdsRequest {
		return t.denyIf(true)
	}
	pending, isUp := t.e.remote.client.Pending(it.ask.Key)
	if !isUp || !t.mayWait || t.prefersLease(it) {
		return 0, false
	}
	roundTrip := t.e.view.Load().RoundTrip
	timeLeft := min(t.remote.patience, t.longestWait(it)) - t.waited
	if timeLeft <= roundTrip || !it.mayFind(pending+it.ask.Cost, roundTrip) {
		return t.denyIf(it.advice == quota.AdviseCharge)
	}
	if g := &t.enforced; it.answeredAt == 0 && !g.again {
		t.askAgain(g) // a cached denial may be stale, and says nothing of the other limits
		return stageAsk, true
	}
	return t.openCharge(it, timeLeft, roundTrip)
}

// denyIf makes the request's denial final if isFinal, and otherwise leaves it to leases.
func (t *task) denyIf(isFinal bool) (next stage, ok bool) {
	if isFinal {
		t.observe(&t.enforced, false)
	}
	return stageShadow, isFinal
}

// prefersLease reports whether a remote charge would be declined, or would be no faster than a lease.
func (t *task) prefersLease(it *item) bool {
	if it.advice == quota.AdviseCharge {
		return false
	}
	isLarge := it.v.Capacity.Burst/largeBucket >= it.ask.Cost || it.requestRate() > largeRate
	if isLarge || it.advice == quota.AdviseLease || it.holdsAll() {
		return true
	}
	return t.e.remote.ahead.IsNearer(t.now, it.ask.Key, t.e.view.Load().RoundTrip)
}

// noteLeaseAhead takes an urgent observation. If its request was admitted, it asks for a lease ahead of the next ones.
func (t *task) noteLeaseAhead(o *demand.Observation) {
	if o.Patient && o.Admitted && !o.Waited {
		t.e.remote.ahead.Asked(t.now, o.Key)
	}
}

// mayFind reports whether the limit probably has some tokens for remote charges. So the charges of a client who exceeds
// the limit follow its rate, and not their requests. If no lease will come, the refill of a round trip counts too.
func (it *item) mayFind(tokens quota.Tokens, roundTrip time.Duration) bool {
	left := it.leftOfLimit()
	if it.advice == quota.AdviseCharge {
		left, _ = quota.Capacity{Rate: it.limit.Rate, Burst: quota.MaxTokens}.Refill(left, quota.MicrosOf(roundTrip))
	}
	return left >= tokens
}

func (t *task) openCharge(it *item, timeLeft, roundTrip time.Duration) (next stage, ok bool) {
	r := t.e.remote
	claim := t.claimOf(it)
	m := quota.RemoteCharge{
		ID:    quota.ChargeID{Session: claim.Session, Key: claim.Key, Cost: claim.Cost},
		Limit: claim.Limit, Bucket: stateOf(&it.v, it.answeredAt),
		Within: timeLeft - roundTrip*2/3, // the round trip of a sync includes a commit
	}
	m.Bucket.Reserve = r.reserves.ForCharge(t.useOf(it), it.ask.Standing.Burst, t.e.agents())
	t.remote.charge = r.client.Open(r.cfg.Now(), it.count.rule.ID, m)
	if t.remote.charge == nil {
		it.needsLease = true
		return 0, false
	}
	t.remote.until = t.now + timeLeft
	r.cfg.Send()
	t.observe(&t.enforced, true)
	return stageAwaitCharge, true
}

// awaitCharge is the stage that waits for the result of the remote charge.
func (t *task) awaitCharge(ctx context.Context) stage {
	client, charge := t.e.remote.client, t.remote.charge
	if client.IsOpen(charge) {
		left := t.remote.until - t.now
		if left <= 0 {
			client.SetUp(false)
		} else if t.suspend([]quota.Key{charge.Signal()}, min(left, pollInterval), stageAwaitCharge) {
			return stageSuspend
		}
		client.Close(charge)
	}
	if ctx.Err() == nil {
		t.askAgain(&t.enforced)
	}
	return stageAsk
}

// applyPayment sets and returns it.paidRemotely: whether the request's payment may replace a take of the item now.
func (t *task) applyPayment(it *item) bool {
	charge := t.remote.charge
	it.paidRemotely = charge != nil && !it.budget && charge.Covers(t.e.remote.cfg.Now(), t.claimOf(it))
	return it.paidRemotely
}

func (t *task) claimOf(it *item) remotecharge.Claim {
	session := t.e.view.Load().Region.Session
	return remotecharge.Claim{Session: session, Key: it.ask.Key, Cost: it.ask.Cost, Limit: it.limit.Capacity}
}

func (t *task) useOf(it *item) remotecharge.Use {
	return remotecharge.Use{Now: t.now, Key: it.ask.Key, Limit: it.limit.Capacity}
}

// noteOwnDemand adds a decided request to its region's reserve. It reports whether the key has had a remote charge.
func (t *task) noteOwnDemand(it *item) (charged bool) {
	if t.e.remote == nil || it.ask.Cost <= 0 || !isStrictBucket(it.limit) {
		return false
	}
	need := it.ask.Cost + it.v.Prefetched.Tokens
	if it.ask.Cost > it.ask.Standing.Burst {
		need = 0 // no reserve could hold such a request
	}
	return t.e.remote.reserves.Decided(t.useOf(it), need, !it.over())
}

// endCharge counts the remote charge of a request that has ended.
func (t *task) endCharge() {
	charge := t.remote.charge
	if charge == nil {
		return
	}
	r := t.e.remote
	used := slices.IndexFunc(t.enforced.items, func(it *item) bool { return it.paidRemotely && it.count.charged })
	switch outcome, answered := charge.Outcome(); {
	case used >= 0:
		r.reserves.Received(t.useOf(t.enforced.items[used]), charge.ID.Cost)
		r.cfg.Count(charge.ID, "paid")
	case !answered:
		r.cfg.Count(charge.ID, "unanswered")
	case outcome == quota.ChargePaid:
		r.cfg.Count(charge.ID, "lost")
	case outcome == quota.ChargeDenied:
		r.cfg.Count(charge.ID, "denied")
	default:
		r.cfg.Count(charge.ID, "declined")
	}
}
