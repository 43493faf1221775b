package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = workloadActivity(draw.DeclaredCosts, (*budgetWorkload).declareCost, quota.Second/2, 2*quota.Second)

// declareCost sends a check or a reservation to rules with `costs: after`. Some requests also have rules with
// `costs: before`, or the shared rate limit.
func (wl *budgetWorkload) declareCost() {
	r := wl.anyRegion()
	if _, removed := wl.w.removed[r.name]; removed {
		return
	}
	keys := draw.CostsAfterKeys
	if wl.rand.IntN(3) == 0 {
		keys = slices.Concat(keys, draw.CostsBeforeKeys)
	}
	cost := wl.anyCost(wl.anyKey())
	req := enforce.Request{Domain: draw.Domain, Reserves: wl.rand.IntN(5) == 0}
	for _, key := range keys {
		entries := []rules.Entry{{Key: key, Value: "ann"}}
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: entries, Hits: &cost})
	}
	if wl.rand.IntN(3) == 0 {
		req = withRate(req, 1+wl.rand.Uint64N(40))
	}
	tr := wl.track(r.anyAgent(wl.rand), req)
	tr.agent.decideTracked(tr, req, tr.end)
}

// isSpent reports whether descriptor i owes its whole cost even if the request is denied.
func (tr *trackedRequest) isSpent(i int) bool {
	d := &tr.req.Descriptors[i]
	return slices.Contains(draw.CostsAfterKeys, d.Entries[0].Key) && *d.Hits > 1 && !tr.req.Reserves
}

// hasSpent reports whether the request rightly keeps its charge to a key after a denial.
func (tr *trackedRequest) hasSpent(k quota.Key) bool {
	return tr.isSpent(0) && k == quota.Key(draw.Domain+"|"+draw.CostsAfterKeys[0]+"=ann")
}
