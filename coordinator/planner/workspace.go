package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
)

// workspace is the memory of a division, about 3 kB. A round plans one key after the other in the same workspace, so a
// division is valid only until the next one begins.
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

// collectInto is collect, and overwrites what it has last returned for c.
func collectInto[E, M any, P claimantPtr[M]](c *claimants[M, P], from []E, of func(E) M) (all, inReach []P) {
	if len(c.all) != len(from) {
		c.values = make([]M, len(from))
		c.all = make([]P, len(from))
	}
	for i, e := range from {
		c.values[i] = of(e)
		c.all[i] = &c.values[i]
	}
	if away := func(m P) bool { return !m.common().reachable }; slices.ContainsFunc(c.all, away) {
		return c.all, slices.DeleteFunc(slices.Clone(c.all), away)
	}
	return c.all, c.all
}
