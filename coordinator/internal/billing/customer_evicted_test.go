package billing

import (
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestMonthlyRenewalsEvictWithoutAWarning(t *testing.T) {
	const day = 24 * 3600 * quota.Second
	p := budget.Period{Window: rules.Window{Start: day, End: 31 * day}, Charged: quota.Token}
	for age, want := range map[quota.Micros]bool{0: true, 31 * day: true, 89 * day: false} {
		if have := mayAwaitInvoice(p, new(budget.Customer), p.End+age); have != want {
			t.Errorf("%v after its end: have %v, want %v", age.Duration(), have, want)
		}
	}
}
