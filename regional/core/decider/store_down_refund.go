package decider

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// RefundRates applies a settlement's refunds to the in-memory buckets of its rate limits during a store outage. The
// settlement itself must wait for the store, but the client needs the tokens now: an estimate of 4,000 that is settled
// at 100 frees 3,900.
//
// It refunds all enforced rate limits or none, and only tokens that the store has not been charged yet. If it reports
// true, set RatesRefunded when the settlement is decided, so that they are not refunded twice. It is for quorate's own
// use.
func (e *Enforcer) RefundRates(now time.Duration, req enforce.Request) (refunded bool) {
	s, err := e.rules(&req)
	if err != nil || !e.outage.HasDebts() {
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

// skipRefunded zeroes the refunds that RefundRates has already applied, for a request with RatesRefunded.
func (t *task) skipRefunded() {
	for _, it := range t.enforced.items {
		if it.refundsRate() {
			it.ask.Cost = 0
		}
	}
}

func (it *item) refundsRate() bool { return !it.budget && it.ask.Cost < 0 }
