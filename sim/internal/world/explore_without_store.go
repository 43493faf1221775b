package world

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
)

// checkWithoutStore takes a region's store down, and sometimes partitions the region too. Each agent must admit its
// part of a known customer's remaining local-first budget. bookcheck.Part checks that it admits no more.
func (x *explorer) checkWithoutStore() {
	w := x.w
	if !usesHintsInOutage(w.truth.Version()) {
		return
	}
	k := x.resetAny()
	r := x.anyRegion()
	if w.keys[k].first.OnStoreFailure != rules.OnStoreFailureLocal {
		return
	}
	left, _ := x.left(k)
	left -= x.askAll(k, x.rand.Int64N(left+1), []*region{r})
	for _, a := range r.agents {
		x.askAgent(a, k, 0)
	}
	if x.rand.IntN(2) == 0 {
		w.happen(Event{Kind: plan.Cut, Region: r.name})
	}
	r.outage(recoveryTimeout, false)
	for _, a := range r.agents {
		part := left / int64(a.local.Agents())
		if part > 0 && !x.askAgent(a, k, part) {
			w.violate("Denials", "%s denies %d of %s without its store, and %d are left", a.name, part, w.keys[k].account, left)
		}
		x.askAgent(a, k, 1)
	}
	r.back()
	w.happen(Event{Kind: plan.Mend, Region: r.name})
	w.count("local-first budgets spent without a store")
}

// askAgent sends a request to one agent, and waits for its answer.
func (x *explorer) askAgent(a *agent, k int, cost int64) (admitted bool) {
	v := x.visit(a, x.requestFor(uint64(cost), k))
	isDecided := false
	a.decideVisit(v, v.req, func(d enforce.Decision, ok bool) {
		v.end(d, ok)
		isDecided = true
		admitted = ok && !d.Over
	})
	for !isDecided {
		x.pass(rest / 4)
	}
	return admitted
}
