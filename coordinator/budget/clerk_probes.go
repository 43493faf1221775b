package budget

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// probes throttles the reports of the plans that denied requests and those of cost 0 name. The leader normally learns
// a customer's plan from their usage. But these leave no entry, and the settlement that brings a probe's cost later
// chooses no plan. So the plan is sent in a want: at once if it has changed, and otherwise once in each hintAge.
type probes map[quota.Key]probe

type probe struct {
	chosen quota.Tokens
	at     quota.Micros
}

// shouldReport reports whether to send the plan of an ask to the leader, and if so records that.
func (ps probes) shouldReport(now quota.Micros, a *Ask, v *Verdict) bool {
	isDeniedPlan := !v.Fits && a.Chosen > 0
	if a.Cost != 0 && !isDeniedPlan || a.want().Made == 0 {
		return false
	}
	if p, sent := ps[a.Key]; sent && p.chosen == a.Chosen && now-p.at < hintAge {
		return false
	}
	if len(ps) >= maxWants {
		maps.DeleteFunc(ps, func(_ quota.Key, p probe) bool { return now-p.at >= hintAge })
	}
	if len(ps) >= maxWants {
		return false
	}
	ps[a.Key] = probe{a.Chosen, now}
	return true
}
