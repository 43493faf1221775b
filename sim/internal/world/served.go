package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// served is what one customer has asked for since Plan.Served, and what of that was wrongly denied.
type served struct{ offered, wrong quota.Tokens }

// servedAt returns where a request of a key counts for Plan.Served.
func (a *audit) servedAt(k int) *served {
	if from := a.w.plan.Served; from == 0 || a.w.loop.Now() < from {
		return &served{}
	}
	return &a.keys[k].served
}

// ServedCounts returns the names of two counts: of the requests that are measured, and of those that were wrongly
// denied.
func ServedCounts(faults bool) (offered, wrong string) {
	when := "without faults"
	if faults {
		when = "after faults"
	}
	return "requests at half of a limit, " + when, "wrong denials at half of a limit, " + when
}

// checkServed checks that a customer loses at most 5 % of his requests, one more, and what the regions still owed for
// him when the faults were over. A sweep adds up the counts: all customers together lose much less.
func (w *World) checkServed(k int) {
	if w.plan.Served == 0 {
		return
	}
	t := w.audit.keys[k]
	offered, wrong := ServedCounts(w.healed && w.plan.Served >= w.plan.Heal)
	w.counts[offered] += int(t.served.offered.Floor())
	w.counts[wrong] += int(t.served.wrong.Floor())
	most := t.served.offered/tolerance.DeniedAtHalf + quota.Token
	for _, owed := range t.owedAtStart {
		most += owed
	}
	if t.served.wrong > most {
		w.violate("Denials", "at half of its limit, %v of %v tokens of %s were wrongly denied",
			t.served.wrong, t.served.offered, w.keys[k].key)
	}
}
