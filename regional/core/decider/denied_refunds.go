package decider

import "github.com/quorate/quorate/coordinator/quota"

// Envoy can refund a request when its stream ends, and does so for its own 429s too. envoyproxy/ratelimit has charged
// those, so the two cancel. Here most denials are free, and their refunds would free the hits of requests that were
// served. So in the envoyproxy dialect, a refund first meets what its key has just been denied without a charge.

// offsetRefund lowers a refund by the key's denied costs that were not charged.
func (m *matcher) offsetRefund(c *claim, q *question) {
	if c.stated != statesRefund || q.ask.Cost >= 0 || !c.rule.AsEnvoyproxy() {
		return
	}
	q.offset = min(-q.ask.Cost, m.e.deniedRefunds.Uncharged(m.now, q.ask.Key))
	q.ask.Cost += q.offset
	if q.ask.Cost == 0 {
		q.ask.Settle = true // or it would be a probe, which can be denied
	}
}

// noteRefunds updates the denied costs from a request that is answered.
func (t *task) noteRefunds(isDenied bool) {
	for i := 0; t.req.FromEnvoy && i < len(t.items); i++ {
		switch it := &t.items[i]; {
		case !it.count.rule.AsEnvoyproxy():
		case it.offset > 0:
			t.e.deniedRefunds.Refund(t.now, it.ask.Key, it.offset)
		case it.count.stated == statesRefund && it.count.cost == 0:
			t.e.deniedRefunds.Decline(t.now, it.ask.Key)
		case isDenied && !t.isCheckOnly() && it.unchargedCost() > 0:
			t.e.deniedRefunds.Add(t.now, it.ask.Key, it.unchargedCost())
		}
	}
}

// unchargedCost returns the part of a denied cost that a refund cannot return. That includes what a budget has
// forfeited, because its refund would cancel usage that is billed.
func (it *item) unchargedCost() quota.Tokens {
	switch {
	case it.ask.Cost <= 0:
		return 0
	case it.chargesDenied():
		return it.v.Uncharged
	case it.count.charged && !it.isShadowBudget():
		return 0
	}
	return it.ask.Cost
}
