package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// crew has the costs of all workers of a key.
type crew struct {
	w      *World
	key    *key
	cheap  uint32   // of three workers in each region
	costly []uint32 // of the fourth, by region
}

func (c crew) limits() []rules.Limit { return append([]rules.Limit{*c.key.first}, c.key.more...) }

// patienceIn returns how long a turn may take in a region. If a burst cannot hold the costly calls of all regions, each
// of the others may have its turn first.
func (c crew) patienceIn(r *region) (longest quota.Micros) {
	var together quota.Tokens
	for _, cost := range c.costly {
		together += quota.Whole(uint64(cost))
	}
	for _, l := range c.limits() {
		var sum quota.Micros
		for _, other := range c.w.regions {
			if other == r || !l.Whole && together > l.Burst {
				sum += c.round(other, &l)
			}
		}
		longest = max(longest, sum)
	}
	return longest
}

// round returns how long a turn for each worker of a region may take: twice as long as the region's fair part of a
// limit needs for their costs and its debt, and twice the time for which a window can give nothing.
func (c crew) round(r *region, l *rules.Limit) quota.Micros {
	part := l.Steady(l.Capacity).PerSecond()
	switch {
	case l.Enforcement == rules.EnforcementLocalFirst: // it has no weights
		part /= float64(len(c.w.regions))
	case !l.Whole:
		wants := map[string]float64{}
		for _, other := range c.w.regions {
			wants[other.name] = part
		}
		part = Divide(l.Limit, c.w.plan.Shares(), wants)[r.name]
	}
	window := l.Window
	if l.InFixedWindows() {
		window = l.Rate.Per
	}
	const longest = 1e9 // seconds, for a region without a part
	debt := l.MaxDebt
	if l.OnColdStart == rules.OnColdStartAdmit {
		debt += l.Burst
	}
	oneQueue := min((float64(3*c.cheap+c.costly[r.number])+float64(debt.Floor()))/part, longest)
	return tolerance.LateTurn + 2*(quota.Micros(oneQueue*float64(quota.Second))+window)
}

// isTooLargeIn reports whether the costly call of a region needs shares of other regions that never sleep.
func (c crew) isTooLargeIn(r *region) bool {
	l := c.key.limit
	if l.Window == 0 || l.Whole {
		return false
	}
	left := l.Burst
	for _, other := range c.w.regions {
		if other != r {
			left -= l.StandingShare(other.name, c.w.plan.Shares()).Burst
		}
	}
	return quota.Whole(uint64(c.costly[r.number])) > left
}
