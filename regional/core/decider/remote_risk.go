package decider

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider/internal/remotecharge"
)

// A payment is lost if another limit of its request then denies. Left unchecked, clients who hammer their spent limit
// per IP would drain their tenant's limit that way. So a request with several limits makes its charges only if:
//
//   - each limit probably has the tokens, after those of the requests that already wait;
//   - no other limit that is nearly empty here has just been spent globally;
//   - the charged limit can afford to lose the payment, if another limit is a threat to it.

// lossShare is the part of a limit's rate that the agents of all regions together may lose in payments at risk.
const lossShare = 0.03

// minThreatTime is how long a limit stays a threat at least, after it has denied a request despite a charge.
const minThreatTime = 10 * time.Second

// reliedOn returns the limits, other than the denied ones, whose tokens a request will take after its payments.
func (t *task) reliedOn() (others []*item) {
	for _, it := range t.enforced.items {
		if !it.over() && !it.paidRemotely && !it.count.quota && need(&it.ask) > 0 {
			others = append(others, it)
		}
	}
	return others
}

// hasTokensLeft reports whether a limit that admits a request now probably still does after its payments, from any
// region.
func (t *task) hasTokensLeft(it *item) bool {
	t.e.elsewhere.set(t.now, it)
	return it.leftOfLimit() >= t.e.remote.risks.Promised(it.ask.Key)+need(&it.ask)
}

// isThreat reports whether a limit may deny a request after the payments for its other limits. Without a session, every
// limit is nearly empty here and relies on the leader, so only the leader's answers tell a bot from an honest client.
func (t *task) isThreat(it *item, kind chargeKind) bool {
	if kind == withSession || !it.over() && t.routeOf(it) == viaSession {
		return t.isNearlyEmpty(it)
	}
	r := t.e.remote
	limit := remotecharge.Steady(it.limit.Capacity)
	fillTime, _ := limit.TimeTo(0, limit.Burst)
	since, ok := r.threats.Since(t.now, it.ask.Key)
	wasDenied := ok && since < max(minThreatTime, fillTime.Duration())
	return t.isOverbooked(it) || wasDenied
}

// isOverbooked reports whether a limit's open charges and an item's cost exceed its burst, so a denial is on its way.
func (t *task) isOverbooked(it *item) bool {
	pending, _ := t.e.remote.client.Pending(it.ask.Key)
	return pending+it.ask.Cost > it.limit.Burst
}

// noteThreats records the limits that have denied a request after the leader has denied their charges without a
// session. The leader's denial alone shows no spent limit: the tokens may have been on their way to this region.
func (t *task) noteThreats() {
	for _, charge := range t.remote.charges {
		denies := func(it *item) bool { return it.ask.Key == charge.ID.Key && it.over() }
		if isDeniedWithoutSession(charge) && slices.ContainsFunc(t.enforced.items, denies) {
			t.e.remote.threats.Note(t.now, charge.ID.Key)
		}
	}
}

// isNearlyEmpty reports whether the region may lack a limit's tokens when a payment arrives. An agent sees only its own
// requests, and assumes that each of the region's agents has as many.
func (t *task) isNearlyEmpty(it *item) bool {
	wanted := t.e.remote.risks.Promised(it.ask.Key) + need(&it.ask)
	return it.over() || (it.v.Level-need(&it.ask))/quota.Tokens(t.e.agents()) < wanted
}

// takeRisk reports whether a request may make charges for its denied limits, and then stakes those that may be lost.
func (t *task) takeRisk(denied, others []*item, kind chargeKind) bool {
	if len(denied)+len(others) == 1 {
		return true
	}
	if slices.ContainsFunc(others, func(it *item) bool { return !t.hasTokensLeft(it) }) {
		return false
	}
	var stakes []remotecharge.Stake
	for _, threat := range slices.Concat(denied, others) {
		if !t.isThreat(threat, kind) {
			continue
		}
		for _, charged := range denied {
			if charged == threat {
				continue
			}
			if t.wasJustSpent(threat, charged) {
				return false
			}
			stake := t.stakeOf(charged, threat)
			if !t.isOverbooked(threat) || kind == withSession { // else a bot's own charges would make room for more
				stake.Max += t.paymentsInFlight(charged)
			}
			stakes = remotecharge.AppendStake(stakes, stake)
		}
	}
	if !t.e.remote.risks.Stake(t.now, stakes) {
		return false
	}
	t.remote.stakes = append(t.remote.stakes, stakes...)
	return true
}

// wasJustSpent reports whether a limit has denied a request for good, more recently than either it or the charged limit
// refills a request's cost. That always holds for a client who hammers it.
func (t *task) wasJustSpent(threat, charged *item) bool {
	since, ok := t.e.remote.spent.Since(t.now, threat.ask.Key)
	return ok && since < max(threat.refillTime(), charged.refillTime())
}

// refillTime returns how long a token bucket takes to refill an item's cost. It is 0 for a limit without a rate.
func (it *item) refillTime() time.Duration {
	refill, ok := it.limit.TimeTo(0, it.ask.Cost)
	if !ok {
		return 0
	}
	return refill.Duration()
}

// stakeOf returns what a charge puts at risk. At one time, a limit risks as many requests as the threatening limit
// admits at once, so that one client's page is served.
func (t *task) stakeOf(charged, threat *item) remotecharge.Stake {
	agents := float64(t.e.agents()) * float64(max(1, len(t.snap.Shares)))
	page := max(1, float64(threat.limit.Burst)/float64(max(1, need(&threat.ask))))
	return remotecharge.Stake{
		Key:      charged.ask.Key,
		Cost:     charged.ask.Cost,
		Max:      page * float64(charged.ask.Cost),
		Recovery: lossShare * charged.limit.Rate.PerSecond() * float64(quota.Token) / agents,
	}
}

// paymentsInFlight returns the tokens of a limit's open charges, up to what it refills in a round trip. Their stakes
// count as lost until they are answered, so without room for them, the users of a shared limit would deny each other
// far below its rate.
func (t *task) paymentsInFlight(it *item) float64 {
	pending, _ := t.e.remote.client.Pending(it.ask.Key)
	refill := it.limit.Rate.PerSecond() * float64(quota.Token) * t.e.view.Load().RoundTrip.Seconds()
	return min(float64(pending), refill)
}

// noteSpentLimits records which limits of a denied request are spent in all regions. If there is one, the request is no
// demand for the others, or a client who hammers it would make them look overloaded.
func (t *task) noteSpentLimits() {
	items := t.enforced.items
	if len(items) < 2 || !t.mayChargeRemotely() || !slices.ContainsFunc(items, (*item).isSpentGlobally) {
		return
	}
	for _, it := range items {
		if it.isSpentGlobally() {
			t.e.remote.spent.Note(t.now, it.ask.Key)
		} else {
			it.isBystander = true
		}
	}
}

func (it *item) isSpentGlobally() bool {
	if it.state != short || !it.connected() || it.count.quota || it.advice == quota.AdviseTally {
		return false
	}
	return it.advice == quota.AdviseDeny || it.leftOfLimit() < need(&it.ask)
}
