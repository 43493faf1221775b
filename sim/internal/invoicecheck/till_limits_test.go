package invoicecheck

import (
	"slices"
	"testing"
)

func TestAnExportThatKeepsAFormerLimitRaisesNoBound(t *testing.T) {
	for name, lower := range map[string]func(b *Buyer){
		"a lowered plan": func(b *Buyer) { b.Offer(10, 50) },
		"a custom limit": func(b *Buyer) { b.SetCustomLimit(50) },
	} {
		var broken []string
		b := NewTill(func(promise, _ string, _ ...any) { broken = append(broken, promise) }).Buyer("ann")
		b.Offer(10, 1000)
		b.Ask(1, 1)
		pro := Statement{Running: Period{Limit: 1000}, ByPlan: true}
		b.Export(1, "", pro)
		lower(b)
		b.Export(2, "", pro)
		b.Admit(Admission{Key: "calls", Cost: 51, Checked: b.Now()})
		if want := []string{"Limit", "Bound"}; !slices.Equal(broken, want) {
			t.Errorf("%s: have %v broken, want %v", name, broken, want)
		}
	}
}
