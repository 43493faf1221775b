package invoicecheck

import (
	"testing"

	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// A request names Pro in the fifth hour. The customer returns to Free, and a billing date moves their unused period.
func TestAPlanCountsByTheStartThatItsPeriodEndsUpWith(t *testing.T) {
	for start, want := range map[int64]int64{4 * firstHour: 300, 4*firstHour + 1: 100, 24 * firstHour: 100} {
		c := new(customerState)
		s := Step{HasPlans: true, Plans: map[string]int64{"free": 100, "pro": 300}, Terms: bookkeeper.Terms{Rule: 100}}
		s.Charges = []Charge{{Made: 5 * firstHour, Plan: 300}}
		c.seatCharges(&s)
		s.After = Statement{Running: Period{Start: start, Limit: 100}, ByPlan: true}
		if have := c.line.planOf(&s).least; have != want {
			t.Errorf("from %d on, the plan has at least %d, want %d", start, have, want)
		}
	}
}

// 80 were served under a limit of 300, and 30 are merged. Then the limit is lowered to 100.
func TestAMergeKeepsWhatWasUsedUnderAHigherLimit(t *testing.T) {
	c := new(customerState)
	c.last = Statement{Running: Period{Charged: 80, Included: 80}, HasRecord: true}
	c.line.least.Serve(80, 300)
	c.beginLine(&Step{Merged: []Charge{{Net: 30}}}, nil)
	if have := c.line.least.Entitlement(100); have != 150 {
		t.Errorf("at least %d are included, want 150", have)
	}
}
