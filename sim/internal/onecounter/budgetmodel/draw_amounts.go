package budgetmodel

import (
	"math/rand/v2"
	"slices"
)

const (
	// LargeCost is almost the largest cost of a request.
	LargeCost = 9_000_000_000
	// hugePeriod is how many of them make a little more than 10^14.
	hugePeriod = 11_200
)

// overruns gives costs of billions to some customers of every other scenario, beside a request that they send anyway.
// One of them gets a period of 10^14. The overruns have a random source of their own, so that the other steps of a
// seed do not depend on them.
func (d *drawing) overruns(seed uint64, rules map[string]Rule) {
	d.random = rand.New(rand.NewPCG(seed, 1))
	if !d.oneIn(2) {
		return
	}
	wantsHugePeriod := true
	for _, s := range slices.Clone(d.steps) {
		if s.Op != Use || s.N == 100 || !d.oneIn(3) {
			continue
		}
		costs := oneOf[int64](d, 2, 5, 20)
		if r := rules[s.Domain]; wantsHugePeriod && r.Algorithm == FixedWindow && r.Limit >= 1000 {
			costs = hugePeriod
			wantsHugePeriod = false
		}
		d.add(s.Customer, s.Round, Step{Op: Overrun, N: costs, Region: s.Region})
	}
}
