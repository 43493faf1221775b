package company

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
		cust := &customer{Customer: invoicecheck.NewReconciler(func(string, string, ...any) { broken++ }).Customer("ann")}
		cust.Offer(100)
		cust.Export(1, "", invoicecheck.Statement{Running: invoicecheck.Period{Limit: 100}})
		cust.Offer(30)
		cust.Export(2, "", invoicecheck.Statement{Running: invoicecheck.Period{Limit: 30}})
		known := knowledge{}.after(0, cust.Now(), true)
		known = known.after(1, cust.Now(), tc.isHealthy)
		known = known.after(tc.after, cust.Now(), true)
		for _, cost := range []int64{tc.left, 1} {
			cust.Admit(invoicecheck.Admission{Key: "calls", Cost: cost, Checked: known.of(cust, "calls")})
		}
		if broken != 1 {
			t.Errorf("%s: %d admissions break the Bound, want only the token after %d", name, broken, tc.left)
		}
	}
}
