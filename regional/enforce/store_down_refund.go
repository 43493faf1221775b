package enforce

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce/internal/outage"
)

// RefundRates gives the refunds of a settlement back to the agent's own buckets, without the store. It does so for all
// enforced rates or for none, and only with tokens that the store has not been charged yet. If it reports true, decide
// the settlement with RatesRefunded. It is for quorate's own use.
func (e *Enforcer) RefundRates(now time.Duration, req Request) (refunded bool) {
	s, err := e.rules(&req)
	if err != nil || !e.outage.Owing() {
		return false
	}
	t := e.newTask(now, s, &req)
	defer e.tasks.Put(t)
	t.planBy(s)
	t.degrade()
	t.err = errNotAsked
	var refunds []*item
	for _, it := range t.enforced.items {
		if it.refundsRate() && t.onStoreFailure(it) != rules.OnStoreFailureAllow { // allow has charged nothing
			refunds = append(refunds, it)
		}
	}
	e.outage.Step(now, e.agents(), func(b outage.Buckets) {
		isTooMuch := func(it *item) bool { return -it.ask.Cost > b.Refundable(it.ask.Key, t.onStoreFailure(it)) }
		if slices.ContainsFunc(refunds, isTooMuch) {
			return
		}
		for _, it := range refunds {
			t.chargeLocally(b, it)
			refunded = true
		}
	})
	return refunded
}

// skipRefunded takes out of a plan what RefundRates has given back.
func (t *task) skipRefunded() {
	if !t.req.RatesRefunded {
		return
	}
	for _, it := range t.enforced.items {
		if it.refundsRate() {
			it.ask.Cost = 0
		}
	}
}

func (it *item) refundsRate() bool { return !it.budget && it.ask.Cost < 0 }
