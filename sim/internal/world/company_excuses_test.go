package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestAHealthyRegionLosesItsOldAllowanceWithoutAReport(t *testing.T) {
	for name, tc := range map[string]struct {
		after     quota.Micros
		isHealthy bool
		left      int64
	}{
		"it has had no time": {tolerance.HearWithin - 1, true, 100},
		"it was partitioned": {tolerance.HearWithin, false, 100},
		"it must have heard": {tolerance.HearWithin, true, 30},
	} {
		broken := 0
		b := &buyer{Buyer: invoicecheck.NewTill(func(string, string, ...any) { broken++ }).Buyer("ann")}
		b.Offer(100)
		b.Export(1, "", invoicecheck.Statement{Running: invoicecheck.Period{Limit: 100}})
		b.Offer(30)
		b.Export(2, "", invoicecheck.Statement{Running: invoicecheck.Period{Limit: 30}})
		known := knowledge{}.after(0, b.Now(), true)
		known = known.after(1, b.Now(), tc.isHealthy)
		known = known.after(tc.after, b.Now(), true)
		for _, cost := range []int64{tc.left, 1} {
			b.Admit(invoicecheck.Admission{Key: "calls", Cost: cost, Checked: known.of(b, "calls")})
		}
		if broken != 1 {
			t.Errorf("%s: %d admissions break the Bound, want only the token after %d", name, broken, tc.left)
		}
	}
}

func TestALostEditExcusesNoTokenUnderANameThatTheClusterKnows(t *testing.T) {
	c := &company{
		tariff: tariff{name: "later"},
		logged: []tariff{{name: "earlier"}, {name: "restored"}, {name: "later"}},
		lost:   []tariff{{name: "restored", hour: 5}, {name: "lost"}},
	}
	for _, name := range []string{"earlier", "restored", "later", "lost"} {
		cause := c.strandedBy(&buyer{name: "ann"}, tariff{name: name}.account("ann"))
		if isExcused := cause != nil; isExcused != (name == "lost") {
			t.Errorf("a charge under the name %q has the excuse %v", name, cause)
		}
	}
}
