package budget

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// probes remembers which plans an agent has lately told the leader of, for requests that cost nothing. Such a request
// leaves no entry, and the settlement that brings its cost chooses no plan.
type probes map[quota.Key]probe

type probe struct {
	chosen quota.Tokens
	at     quota.Micros
}

// isNews reports whether the leader should hear of the plan of an ask, and notes that it does.
func (ps probes) isNews(now quota.Micros, a *Ask) bool {
	if a.Cost != 0 || a.want().Made == 0 {
		return false
	}
	if p, told := ps[a.Key]; told && p.chosen == a.Chosen && now-p.at < hintAge {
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
