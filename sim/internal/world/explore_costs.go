package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = explorerActivity(draw.DeclaredCosts, (*explorer).declareCost, quota.Second/2, 2*quota.Second)

// declareCost sends a check or a reservation to rules with `costs: after`. Some requests also have rules with
// `costs: before`, or the shared rate limit.
func (x *explorer) declareCost() {
	r := x.anyRegion()
	if _, removed := x.w.removed[r.name]; removed {
		return
	}
	keys := draw.CostsAfterKeys
	if x.rand.IntN(3) == 0 {
		keys = slices.Concat(keys, draw.CostsBeforeKeys)
	}
	cost := x.anyCost(x.anyKey())
	req := enforce.Request{Domain: draw.Domain, Reserves: x.rand.IntN(5) == 0}
	for _, key := range keys {
		entries := []rules.Entry{{Key: key, Value: "ann"}}
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: entries, Hits: &cost})
	}
	if x.rand.IntN(3) == 0 {
		req = withRate(req, 1+x.rand.Uint64N(40))
	}
	v := x.visit(r.anyAgent(x.rand), req)
	v.agent.decideVisit(v, req, v.end)
}

// isSpent reports whether descriptor i owes its whole cost even if the request is denied.
func (v *visit) isSpent(i int) bool {
	d := &v.req.Descriptors[i]
	return slices.Contains(draw.CostsAfterKeys, d.Entries[0].Key) && *d.Hits > 1 && !v.req.Reserves
}

// hasSpent reports whether the visit rightly keeps its charge to a key after a denial.
func (v *visit) hasSpent(k quota.Key) bool {
	return v.isSpent(0) && k == quota.Key(draw.Domain+"|"+draw.CostsAfterKeys[0]+"=ann")
}
