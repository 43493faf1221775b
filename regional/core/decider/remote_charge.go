package decider

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/remotecharge"
	"github.com/quorate/quorate/regional/core/demand"
)

// If a strict token bucket denies a request, another bucket of that limit may pay its cost, in one round trip. A
// request makes such a remote charge for each limit that denies it, together, or for none. It then goes to the store
// again, which charges its other limits. It makes at most one charge for a limit.

const (
	// minPatience is the shortest wait for which a caller counts as patient, however near the coordinators are.
	minPatience = 250 * time.Millisecond
	// largeBucket is the size, in requests, from which a bucket gets its next lease before it is empty.
	largeBucket = 64
	// largeRate is the limit, in requests a second, above which too many requests arrive in one round trip.
	largeRate = 250
	// leaseRoundTrips is how long a first lease may take, if the leader must recall its tokens from other regions.
	leaseRoundTrips = 3
)

// remoteState is the part of a task that concerns its remote charges.
type remoteState struct {
	charges []*remotecharge.Charge
	stakes  []remotecharge.Stake // for those of them that another limit puts at risk
	// promised has the tokens that the request will take from its other limits, while it waits for results.
	promised []bucket.Ask
	// longestWait is when it stops waiting for results, counted from its arrival.
	longestWait time.Duration
	// withoutStore says that its last charges were made by the in-memory fallback.
	withoutStore bool
	// hasLeftFallback says that the fallback has sent it back to the store, and unpaidKeys for which keys it has
	// admitted an unpaid hit then.
	hasLeftFallback bool
	unpaidKeys      []quota.Key
}

// chargeOf returns the request's charge for a key, nil if it has made none.
func (s *remoteState) chargeOf(k quota.Key) *remotecharge.Charge {
	for _, c := range s.charges {
		if c.ID.Key == k {
			return c
		}
	}
	return nil
}

// mayChargeRemotely reports whether the cluster and the caller's deadline allow remote charges at all.
func (t *task) mayChargeRemotely() bool {
	return t.e.remote != nil && t.timeToWait >= minPatience
}

// transit returns how long a charge and its result travel between the agent and the leader. Until it is measured, it is
// a guess from the round trip of a sync, which also includes a commit.
func (t *task) transit() time.Duration {
	view := t.e.view.Load()
	return cmp.Or(view.Transit, view.RoundTrip*2/3)
}

// longestChargeWait returns how long after its arrival a request may still wait for the payment of an item.
func (t *task) longestChargeWait(it *item) time.Duration {
	return min(t.timeToWait, t.longestWait(it), longestDefaultWait)
}

// isPatient reports whether requests like this one can do without tokens in their own region.
func (t *task) isPatient(it *item) bool { return isStrictBucket(it.limit) && t.canAwaitCharge(it) }

// canAwaitCharge reports whether a remote charge could pay for an item in time, whatever its algorithm.
func (t *task) canAwaitCharge(it *item) bool {
	if !t.mayChargeRemotely() || it.needsLease || !t.isPlainCharge(it) {
		return false
	}
	return t.longestChargeWait(it) >= max(minPatience, t.transit())
}

// isPlainCharge reports whether an item only takes tokens from a rate limit. Debts, refunds, delays, queues and
// held leases all need a bucket in the region.
func (t *task) isPlainCharge(it *item) bool {
	l, a, c := it.limit, &it.ask, it.count
	switch {
	case it.budget || len(a.Key) > quota.MaxChargedKey:
		return false
	case l.Shape || l.OnColdStart == rules.OnColdStartAdmit || l.OnDisconnect == rules.OnDisconnectHold:
		return false
	case a.Cost <= 0 || a.Debt > 0 || a.Settle || it.chargesDenied():
		return false
	case t.req.Reserves || t.req.Waits || t.isCheckOnly():
		return false
	}
	return !c.quota && !c.rule.Shadow && !t.inShadow
}

// remedy says how a denied request can still get its tokens. Of several limits, the highest value counts.
type remedy uint8

const (
	byCharge remedy = iota
	byLease
	noRemedy // the denial is final
)

// chargeRemotely continues a denied request. ok is false if it is left to leases.
func (t *task) chargeRemotely() (next stage, ok bool) {
	if !t.mayChargeRemotely() {
		return 0, false
	}
	denied, how := t.denials()
	if how == byCharge {
		if t.discardCached(denied) {
			return stageAsk, true
		}
		t.remote.withoutStore = false
		how = t.openCharges(denied, withSession)
	}
	switch how {
	case byCharge:
		t.observe(&t.enforced, true)
		return stageAwaitCharge, true
	case noRemedy:
		return t.deny(), true
	default:
		return 0, false
	}
}

// discardCached prepares a new store call if the cache has denied one of some items, and reports whether it has. Such a
// denial may be stale, and says nothing of the other limits.
func (t *task) discardCached(denied []*item) bool {
	if t.enforced.again || !slices.ContainsFunc(denied, (*item).isCached) {
		return false
	}
	t.askAgain(&t.enforced)
	return true
}

func (it *item) isCached() bool { return it.answeredAt == 0 }

// denials returns the limits that deny the request, and what can be done about all of them.
func (t *task) denials() (denied []*item, how remedy) {
	quotasDeny := t.quotasDeny()
	for _, it := range t.enforced.items {
		switch {
		case it.count.quota && !quotasDeny: // another quota rule may admit
		case it.count.early != "":
			return nil, byLease // which never comes, so the request is denied
		case it.over():
			denied = append(denied, it)
			how = max(how, t.remedyFor(it))
		}
	}
	if len(denied) == 0 {
		return nil, byLease
	}
	return denied, how
}

// remedyFor returns the remedy for one limit that denies.
func (t *task) remedyFor(it *item) remedy {
	if it.state != short || !it.connected() || !t.isPatient(it) {
		return byLease
	}
	if charge := t.remote.chargeOf(it.ask.Key); charge != nil {
		if outcome, _ := charge.Outcome(); outcome == quota.ChargeDenied {
			return noRemedy
		}
		return byLease
	}
	holdsRequest := it.v.Capacity.Burst >= it.ask.Cost
	if it.advice == quota.AdviseDeny && holdsRequest {
		return noRemedy
	}
	pending, isFaster := t.e.remote.client.Pending(it.ask.Key)
	if !isFaster || !t.mayWait || t.prefersLease(it) {
		return byLease
	}
	mayFind := it.mayFind(pending+it.ask.Cost, t.e.view.Load().RoundTrip)
	switch {
	case !mayFind && pending > 0: // open charges claim all that is left
		return noRemedy
	case !mayFind, t.timeLeft(t.longestChargeWait(it)) <= t.transit():
		return it.remedyWithoutCharge()
	}
	return byCharge
}

// remedyWithoutCharge returns what remains for a limit that makes no charge. Under AdviseCharge, no lease will come.
func (it *item) remedyWithoutCharge() remedy {
	if it.advice == quota.AdviseCharge {
		return noRemedy
	}
	return byLease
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
	return t.e.remote.ahead.IsNearer(t.now, it.ask.Key, t.e.view.Load().RoundTrip) && !t.isLeaseOverdue(it)
}

// isLeaseOverdue reports whether a request has waited for longer than a first lease takes. The leader moves none while
// it takes the key's remote charges for a single burst, and only a later charge tells it otherwise.
func (t *task) isLeaseOverdue(it *item) bool {
	return it.v.Epoch == 0 && t.waited >= max(pollInterval, leaseRoundTrips*t.e.view.Load().RoundTrip)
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

// chargeKind says whether the charges of a request rely on the region's session.
type chargeKind bool

const withSession, withoutSession chargeKind = true, false

// openCharges makes a charge for each of the denied limits, and returns byCharge. If it makes none, it returns what
// remains.
func (t *task) openCharges(denied []*item, kind chargeKind) (how remedy) {
	r := t.e.remote
	others := slices.DeleteFunc(t.reliedOn(), func(it *item) bool { return slices.Contains(denied, it) })
	if !t.takeRisk(denied, others, kind) {
		for _, it := range denied {
			how = max(how, it.remedyWithoutCharge())
		}
		return how
	}
	t.remote.longestWait = longestDefaultWait
	for _, it := range denied {
		t.remote.longestWait = min(t.remote.longestWait, t.longestChargeWait(it))
	}
	orders := make([]remotecharge.Order, len(denied))
	for i, it := range denied {
		orders[i] = t.orderFor(it, kind)
	}
	charges := r.client.Open(r.cfg.Now(), orders...)
	if charges == nil {
		for _, it := range denied {
			it.needsLease = true
		}
		return byLease
	}
	t.remote.charges = append(t.remote.charges, charges...)
	for _, it := range others {
		r.risks.Promise(it.ask.Key, need(&it.ask))
		t.remote.promised = append(t.remote.promised, it.ask)
	}
	r.cfg.Send()
	return byCharge
}

func (t *task) orderFor(it *item, kind chargeKind) remotecharge.Order {
	claim := t.claimOf(it)
	via := t.routeOf(it)
	m := quota.RemoteCharge{
		ID:          quota.ChargeID{Key: claim.Key, Cost: claim.Cost},
		Limit:       claim.Limit,
		Within:      t.timeLeft(t.remote.longestWait) - t.transit(),
		StoreFailed: via.isStranded(),
	}
	if kind == withSession && via == viaSession {
		m.ID.Session = claim.Session
		m.Bucket = stateOf(&it.v, it.answeredAt)
		m.Bucket.Reserve = t.e.remote.reserves.ForCharge(t.useOf(it), it.ask.Standing.Burst, t.e.agents())
	}
	return remotecharge.Order{Rule: it.count.rule.ID, RemoteCharge: m}
}

// awaitCharge is the stage that waits for the results of the remote charges.
func (t *task) awaitCharge(ctx context.Context) stage {
	r := t.e.remote
	for _, charge := range t.remote.charges {
		if !r.client.IsOpen(charge) {
			continue
		}
		left := t.timeLeft(t.remote.longestWait)
		if left <= 0 {
			leasesArrive := charge.ID.Session != 0 && !t.e.outage.Down()
			r.client.NoteUnanswered(r.cfg.Now(), charge, max(minPatience, 3*t.transit()), leasesArrive)
		} else if t.suspend([]quota.Key{charge.Signal()}, min(left, pollInterval), stageAwaitCharge) {
			return stageSuspend
		}
		r.client.Close(charge)
	}
	for _, ask := range t.remote.promised {
		r.risks.Promise(ask.Key, -need(&ask))
	}
	t.remote.promised = nil
	t.pauseDeniedKeys()
	if ctx.Err() == nil {
		t.askAgain(&t.enforced)
	}
	if t.remote.withoutStore {
		return t.resumeWithoutStore()
	}
	return stageAsk
}

// applyPayment sets and returns it.paidRemotely: whether a payment of the request may replace a take of the item now.
// An unpaid hit that the request has got is as good.
func (t *task) applyPayment(it *item) bool {
	charge := t.remote.chargeOf(it.ask.Key)
	isCovered := charge != nil && !it.budget && charge.Covers(t.e.remote.cfg.Now(), t.claimOf(it))
	it.paidRemotely = isCovered || slices.Contains(t.remote.unpaidKeys, it.ask.Key)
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
	// Most requests end here. With so much left, a bucket has time to learn its reserve once remote charges begin.
	hasPlenty := !it.over() && it.v.Level/largeBucket >= it.ask.Cost
	if hasPlenty && !t.e.remote.reserves.AnyCharged(t.now) {
		return false
	}
	need := it.ask.Cost + it.v.Prefetched.Tokens
	if it.ask.Cost > it.ask.Standing.Burst {
		need = 0 // no reserve could hold such a request
	}
	return t.e.remote.reserves.Decided(t.useOf(it), need, !it.over())
}

// endCharges counts the remote charges of a request that has ended, and releases the stakes that were not lost.
func (t *task) endCharges() {
	t.noteThreats()
	for _, charge := range t.remote.charges {
		t.countCharge(charge)
	}
	for _, stake := range t.remote.stakes {
		if charge := t.remote.chargeOf(stake.Key); charge == nil || !charge.MayBePaid() || t.userOf(charge) != nil {
			t.e.remote.risks.Release(stake)
		}
	}
}

// userOf returns the item that a charge has paid for, nil if it has admitted nothing.
func (t *task) userOf(charge *remotecharge.Charge) *item {
	if slices.Contains(t.remote.unpaidKeys, charge.ID.Key) {
		return nil
	}
	for _, it := range t.enforced.items {
		if it.ask.Key == charge.ID.Key && it.paidRemotely && it.count.charged {
			return it
		}
	}
	return nil
}

func (t *task) countCharge(charge *remotecharge.Charge) {
	r := t.e.remote
	user := t.userOf(charge)
	switch outcome, answered := charge.Outcome(); {
	case user != nil:
		r.reserves.Received(t.useOf(user), charge.ID.Cost)
		r.cfg.Count(charge.ID, "paid")
	case !answered:
		r.cfg.Count(charge.ID, "unanswered")
	case outcome == quota.ChargePaid, outcome == quota.ChargeApproved:
		r.cfg.Count(charge.ID, "lost")
	case outcome == quota.ChargeDenied:
		r.cfg.Count(charge.ID, "denied")
	default:
		r.cfg.Count(charge.ID, "declined")
	}
}
