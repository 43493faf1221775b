package world

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
)

// checkWithoutStore takes a region's store down, and sometimes partitions the region too. Each agent must admit its
// part of a known customer's remaining local-first budget. bookcheck.Part checks that it admits no more.
func (wl *budgetWorkload) checkWithoutStore() {
	w := wl.w
	if !usesHintsInOutage(w.truth.Version()) {
		return
	}
	k := wl.resetAny()
	r := wl.anyRegion()
	if w.keys[k].first.OnStoreFailure != rules.OnStoreFailureLocal {
		return
	}
	left, _ := wl.left(k)
	left -= wl.askAll(k, wl.rand.Int64N(left+1), []*region{r})
	for _, a := range r.agents {
		wl.askAgent(a, k, 0)
	}
	if wl.rand.IntN(2) == 0 {
		w.happen(Event{Kind: plan.Cut, Region: r.name})
	}
	r.outage(recoveryTimeout, false)
	for _, a := range r.agents {
		part := left / int64(a.local.Agents())
		if part > 0 && !wl.askAgent(a, k, part) {
			w.violate("Denials", "%s denies %d of %s without its store, and %d are left", a.name, part, w.keys[k].account, left)
		}
		wl.askAgent(a, k, 1)
	}
	r.back()
	w.happen(Event{Kind: plan.Mend, Region: r.name})
	w.count("local-first budgets spent without a store")
}

// askAgent sends a request to one agent, and waits for its answer.
func (wl *budgetWorkload) askAgent(a *agent, k int, cost int64) (admitted bool) {
	tr := wl.track(a, wl.requestFor(uint64(cost), k))
	isDecided := false
	a.decideTracked(tr, tr.req, func(d enforce.Decision, ok bool) {
		tr.end(d, ok)
		isDecided = true
		admitted = ok && !d.Over
	})
	for !isDecided {
		wl.pass(rest / 4)
	}
	return admitted
}
