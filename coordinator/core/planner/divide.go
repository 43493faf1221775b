package planner

import (
	"iter"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
)

// Rate and burst are divided by water-filling. First each region gets a fair part of what it needs. The surplus is then
// divided in proportion to demand, except for a reserve for newcomers. That is a region's goal, towards which it grows
// as the pool gets capacity.

// claimant is an allocation, or a strategy's own state of a region, which embeds one.
type claimant interface{ common() *allocation }

// claimantPtr is a claimant that points to an M.
type claimantPtr[M any] interface {
	*M
	claimant
}

func (a *allocation) common() *allocation { return a }

// collect makes a claimant of each element, and returns all of them and those in reach. Neither slice may be changed.
func collect[E, M any, P claimantPtr[M]](from []E, of func(E) M) (all, inReach []P) {
	return collectInto(new(claimants[M, P]), from, of)
}

// split divides a total among regions by their claims, and yields what each one gets. It takes all claims first.
func split[M claimant](among []M, total int64, claim func(M) fairshare.Claim) iter.Seq2[M, int64] {
	return func(yield func(M, int64) bool) {
		claims := make([]fairshare.Claim, 0, 8)
		for _, m := range among {
			c := claim(m)
			c.Rank = m.common().rank
			claims = append(claims, c)
		}
		for i, n := range fairshare.Divide(make([]int64, 0, 8), total, claims) {
			if !yield(among[i], n) {
				return
			}
		}
	}
}

// leftInReach lets regions that are not reachable keep what they have, and returns the rest of the limit.
func (div *division) leftInReach() part {
	left := div.total()
	for _, a := range div.allocations {
		if !a.reachable {
			a.fair = a.awakeShare().max(partOf(a.reserved()))
			a.goal, left = a.fair, left.sub(a.fair)
		}
	}
	return left
}

// divideBurst sets the fair parts of the burst. Up to equalUpTo tokens for each region, weights do not count. It
// reports whether the regions that take part have to take turns.
func (div *division) divideBurst(total, equalUpTo int64, takesPart func(*allocation) bool) (inTurns bool) {
	for _, a := range div.inReach {
		a.fair[burst] = a.floor()[burst]
	}
	return div.raiseBursts(total, takesPart, func() {
		div.raiseBurstsEqually(total, equalUpTo)
		div.raiseFair(burst, total)
	})
}

// raiseBurstsEqually raises the fair bursts to what the regions need, but to no more than most, whatever their weights.
func (div *division) raiseBurstsEqually(total, most int64) {
	for a, n := range split(div.inReach, total, func(a *allocation) fairshare.Claim {
		return fairshare.Claim{Weight: 1, Floor: a.fair[burst], Want: min(div.fairWant(a, burst), most)}
	}) {
		a.fair[burst] = n
	}
}

// divideRate sets the fair parts and the goals of the rate. The fair bursts must be set.
func (div *division) divideRate(total int64) {
	for _, a := range div.inReach {
		a.fair[rate] = a.floor()[rate]
	}
	div.raiseFair(rate, total)
	div.lacksRate = slices.ContainsFunc(div.inReach, func(a *allocation) bool { return div.usesRate(a) && a.lacksRate() })
	div.addSurplus(rate, total)
}

// lacksRate reports whether the region's fair part is more than 1 % below the rate that it needs.
func (a *allocation) lacksRate() bool {
	return a.active() && a.part[rate]-a.fair[rate] > a.part[rate]/100
}

// usesRate reports whether rate is of any use to the region: it needs a burst for its requests.
func (div *division) usesRate(a *allocation) bool {
	return a.fair[burst] > 0 && !(div.inTurns && a.lacksRoom())
}

// raiseFair raises the fair parts in one dimension to what the regions need, as far as the total allows.
func (div *division) raiseFair(dim int, total int64) {
	for a, n := range split(div.inReach, total, func(a *allocation) fairshare.Claim {
		return a.claim(a.fair[dim], div.fairWant(a, dim))
	}) {
		a.fair[dim], a.goal[dim] = n, n
	}
}

// fairWant returns how much the region claims in raiseFair.
func (div *division) fairWant(a *allocation, dim int) int64 {
	switch {
	case dim == rate && !div.usesRate(a):
		return 0
	case a.use == active:
		return a.part[dim]
	case a.use == modest:
		return min(a.part[dim], partOf(a.reserved())[dim])
	}
	return 0
}

// addSurplus raises the goals in one dimension. While some regions lack rate, only these get more.
// Their buckets are empty, so a larger burst there holds back no tokens.
func (div *division) addSurplus(dim int, total int64) {
	for a, n := range split(div.inReach, total-div.newcomerReserve(dim), func(a *allocation) fairshare.Claim {
		c := fairshare.Claim{Floor: a.goal[dim], Want: a.goal[dim]}
		if a.active() && div.usesRate(a) && (!div.lacksRate || a.lacksRate()) {
			c.Want, c.Weight = max(c.Want, div.total()[dim]), max(a.part[rate], 1)
			if a.weight == 0 { // it is drained, so the others have the surplus
				c.Weight = 1
			}
		}
		return c
	}) {
		a.goal[dim] = n
	}
}

// setGrowth divides what is free in one dimension, in four steps. First it makes room for standing
// shares that have to grow, because their regions adopt no configuration before. Then it gives the
// burst with which tokens of the pool travel. Then it raises regions to their fair parts, and then
// towards their goals. Only the last step leaves the reserve for newcomers in the pool.
func (div *division) setGrowth(dim int, free int64) {
	give := func(free int64, claim func(a *allocation) (want part, weight int64)) {
		for a, n := range split(div.allocations, free, func(a *allocation) fairshare.Claim {
			if a.reachable && a.inFlight() {
				return fairshare.Claim{}
			}
			want, weight := claim(a)
			return fairshare.Claim{Weight: weight, Floor: a.growth[dim], Want: want[dim] - partOf(a.reserved())[dim]}
		}) {
			a.growth[dim] = n
		}
	}
	give(free, func(a *allocation) (part, int64) { return a.awakeShare(), a.weight })
	if dim == burst {
		give(free, func(a *allocation) (part, int64) { return part{burst: a.burstForCredit()}, a.weight })
	}
	give(free, func(a *allocation) (part, int64) { return a.fair, a.weight })
	give(free-div.newcomerReserve(dim), func(a *allocation) (part, int64) {
		if !a.assignable() || !a.active() {
			return part{}, 0
		}
		return a.goal, a.part[rate]
	})
}

// newcomerReserve returns the 2 % of a limit that stay in the pool for newcomers while no region
// needs them.
func (div *division) newcomerReserve(dim int) int64 { return div.total()[dim] / 50 }
