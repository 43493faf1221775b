package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
)

// workspace is reusable scratch memory for a division, about 3 kB. A round plans all keys in the same workspace, so a
// division is valid only until the next one is created.
type workspace struct {
	division    division
	draft       ledger.Draft
	allocations claimants[allocation, *allocation]
	stocks      claimants[stock, *stock]
}

// claimants is reusable memory for collect.
type claimants[M any, P claimantPtr[M]] struct {
	values []M
	all    []P
}

// collectInto is like collect, but reuses c's memory, which invalidates the previous result.
func collectInto[E, M any, P claimantPtr[M]](c *claimants[M, P], from []E, convert func(E) M) (all, inReach []P) {
	if len(c.all) != len(from) {
		c.values = make([]M, len(from))
		c.all = make([]P, len(from))
	}
	for i, e := range from {
		c.values[i] = convert(e)
		c.all[i] = &c.values[i]
	}
	unreachable := func(m P) bool { return !m.common().reachable }
	if slices.ContainsFunc(c.all, unreachable) {
		return c.all, slices.DeleteFunc(slices.Clone(c.all), unreachable)
	}
	return c.all, c.all
}
