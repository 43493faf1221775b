package invoicecheck

import (
	"slices"
	"testing"
)

func TestAnExportThatKeepsAFormerLimitRaisesNoBound(t *testing.T) {
	for name, lower := range map[string]func(cust *Customer){
		"a lowered plan": func(cust *Customer) { cust.Offer(10, 50) },
		"a custom limit": func(cust *Customer) { cust.SetCustomLimit(50) },
	} {
		var broken []string
		cust := NewReconciler(func(promise, _ string, _ ...any) { broken = append(broken, promise) }).Customer("ann")
		cust.Offer(10, 1000)
		cust.Ask(1, 1)
		pro := Statement{Running: Period{Limit: 1000}, ByPlan: true}
		cust.Export(1, "", pro)
		lower(cust)
		cust.Export(2, "", pro)
		cust.Admit(Admission{Key: "calls", Cost: 51, Checked: cust.Now()})
		if want := []string{"Limit", "Bound"}; !slices.Equal(broken, want) {
			t.Errorf("%s: have %v broken, want %v", name, broken, want)
		}
	}
}
