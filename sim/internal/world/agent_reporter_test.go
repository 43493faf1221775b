package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The receipt of the call may have expired, and the new leader does not know what the old one has booked.
func TestAnElectionDuringALongOutageExcusesTheRefundOfACallInDoubt(t *testing.T) {
	w := newShop(t, monthlyHundred+", on_store_failure: allow}", "eu")
	eu := w.region("eu")
	w.request(eu, 0, 100, "")
	w.pass(5 * quota.Second)
	w.faults.LostReplies = 1
	w.request(eu, 0, 1, "") // the store denies it
	w.pass(quota.Second / 100)
	w.faults.LostReplies = 0
	w.happen(Event{Kind: plan.Outage, Region: "eu"})
	w.pass(10 * quota.Second)
	w.elect()
	w.pass(allowance.StrayLife)
	eu.back()
	w.pass(30 * quota.Second)
	if have := broken(w); have != "" {
		t.Errorf("have %q broken, want nothing", have)
	}
	if w.tolerances.Applied[tolerance.UntracedCall.Name] == 0 {
		t.Error("no call was refunded in doubt")
	}
}

func TestAnElectionLongBeforeACallExcusesNoRefund(t *testing.T) {
	w := newShop(t, monthlyHundred+"}", "eu")
	w.elect()
	w.pass(tolerance.BooksClock + allowance.StrayLife + 10*quota.Second)
	w.tolerances.Happen(tolerance.StoreTimeout)
	w.tolerances.ApplySince(tolerance.UntracedCall, w.keys[0].account, allowance.StrayLife)
	if have := broken(w); have != "Excuse" {
		t.Errorf("have %q broken, want Excuse", have)
	}
}
