package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestSettlementsWaitWhileTheBooksAreFull(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	eu := w.site("eu")
	kept := &w.books.region("eu").deferred
	kept.bytes = maxDeferredBytes
	sent := 0
	w.tamper = func(p *Command) { sent += len(p.Deferred) }
	eu.storeDown = true
	eu.reporter.Defer([]usage.Deferred{{ID: 1, Body: []byte("one")}})
	w.pass(allowance.ResendDeferredAfter - quota.Second)
	if sent != 1 || eu.reporter.Unacknowledged() != 1 {
		t.Fatalf("it was sent %d times, and the agent has %d", sent, eu.reporter.Unacknowledged())
	}
	kept.bytes = 0
	w.pass(4 * quota.Second)
	if w.books.DeferredSettlements() != 1 || eu.reporter.Unacknowledged() != 0 {
		t.Errorf("the books have %d, and the agent %d", w.books.DeferredSettlements(), eu.reporter.Unacknowledged())
	}
}

func TestQueuedRefundsCountOnlyForTheirOutage(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	check := w.planAsk(20, "ann")
	eu.take(check)
	eu.storeDown = true
	eu.take(check)
	eu.reporter.CreditRefund(check.Key, tokens(15))
	eu.wantHeadroom("with a queued refund", check, 75)
	eu.reporter.CreditRefund(check.Key, tokens(50))
	eu.wantHeadroom("with more than memory has admitted", check, 80)
	eu.reporter.CreditRefund(check.Key, tokens(-60))
	eu.wantHeadroom("after a withdrawal", check, 65)

	eu.storeDown = false
	w.pass(3 * quota.Second)
	eu.storeDown = true
	eu.take(check)
	eu.wantHeadroom("in the next outage", check, 40)
}

func TestTheCopyOfAFinishedSettlementIsNotSent(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	eu := w.site("eu")
	eu.cut = true
	eu.reporter.Defer([]usage.Deferred{{ID: 1, Body: []byte("finished")}, {ID: 3, Body: []byte("waiting")}})
	w.pass(quota.Second)
	eu.reporter.Finished(1)
	eu.cut = false
	w.pass(allowance.ResendDeferredAfter + 5*quota.Second)
	if w.books.DeferredSettlements() != 1 || eu.reporter.Unacknowledged() != 0 {
		t.Errorf("the books have %d, and the agent %d; want 1 and 0",
			w.books.DeferredSettlements(), eu.reporter.Unacknowledged())
	}
}
