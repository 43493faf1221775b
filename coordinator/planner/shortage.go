package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// urgency says how much regions lack beyond what the pool has and will soon get back, and so which excess of others is recalled.
type urgency uint8

const (
	recallNothing  urgency = iota // they lack nothing
	recallBand                    // something: a dead band is worth an assignment
	recallHalfBand                // clearly
	recallAll                     // any excess, however small
)

// shortage has the urgency for rate and burst.
type shortage [2]urgency

// shortage compares the fair parts with what regions have.
func (div *division) shortage() (short shortage) {
	for dim, over := range div.overcommitted() {
		short[dim] = div.urgency(dim)
		if over {
			short[dim] = recallAll
		}
	}
	return short
}

// smallLackAge is how long a region that runs out of tokens has to wait for a change of its lease if
// it lacks only half a dead band.
const smallLackAge = 10 * quota.Second

// missing returns what regions and an overdrawn pool lack in one dimension, beyond what is free or will soon come back.
func (div *division) missing(dim int, free int64) int64 {
	debt := partOf(quota.Capacity{Rate: quota.Rate{Tokens: -div.pool.Rate.Tokens}, Burst: -div.pool.Burst})
	n := max(debt[dim], 0) - free
	for _, a := range div.allocations {
		reserved := partOf(a.reserved())[dim]
		n += max(0, max(a.fair[dim], a.awakeShare()[dim])-reserved)
		if a.reachable && a.inFlight() {
			n -= reserved - partOf(a.arriving())[dim]
		}
	}
	return n
}

// urgency says how much of what is missing in one dimension is clearly needed.
func (div *division) urgency(dim int) urgency {
	var slight, starved int64 // what regions can do without; the most rate that one region that runs low could get now
	for _, a := range div.allocations {
		owns, reserved := a.awakeShare()[dim], partOf(a.reserved())[dim]
		need, band := max(0, max(a.fair[dim], owns)-reserved), div.deadBand(dim, a.fair[dim])
		suffers := a.low && (need >= tenth(a.fair[dim]) || a.unchangedFor >= smallLackAge && need >= max(1, band/2))
		if !suffers && need < 2*band && owns <= reserved {
			slight += need
		}
		if dim == rate && suffers && a.assignable() {
			starved = max(starved, need)
		}
	}
	switch missing := div.missing(dim, div.spare()[dim]); {
	case dim == burst && missing > 0 && slices.ContainsFunc(div.inReach, div.awaitsRoom):
		return recallAll
	case starved > 0 && div.needsSmallExcesses(dim, missing-slight, starved):
		return recallAll
	case missing > slight:
		return recallHalfBand
	case missing > 0:
		return recallBand
	}
	return recallNothing
}

// needsSmallExcesses reports whether the excesses of half a dead band are less than what is missing, and smaller ones would
// help a starved region. If all others have a little too much, it would otherwise never get what it lacks.
func (div *division) needsSmallExcesses(dim int, missing, starved int64) bool {
	var worth, little int64
	for _, a := range div.allocations {
		switch excess := a.cur()[dim] - a.goal[dim]; {
		case !a.canGive() || excess <= 0:
		case excess >= div.deadBand(dim, a.cur()[dim])/2:
			worth += excess
		default:
			little += excess
		}
	}
	return missing > worth && little >= starved/2
}

// overcommitted reports whether regions have more than the limit, or leave no room for the standing
// shares of the newest configuration. Assignments in flight count as confirmed. Then any excess is
// recalled, however small: a lowered limit is not in force before, and no region can adopt the
// configuration. A region that is not reachable needs no room yet, because it cannot adopt anything.
func (div *division) overcommitted() [2]bool {
	left := div.limit.Capacity
	for _, a := range div.allocations {
		held := a.reserved()
		if a.reachable && a.inFlight() {
			held = a.arriving()
		}
		if a.reachable && (!a.held || !a.canSleep) {
			held = held.Max(a.nextShare)
		}
		left = left.Sub(held)
	}
	return [2]bool{rate: left.Rate.Tokens < 0, burst: left.Burst < 0}
}

// anyMisses reports whether some region cannot wait for the refill.
func (div *division) anyMisses() bool {
	return slices.ContainsFunc(div.inReach, func(a *allocation) bool { return a.cannotWait(div.scale.perSecond) })
}

// cannotWait reports whether the region needs tokens now, and would have to wait for them. If many come in a second, a
// region that denies requests does not need them: the limit is used up, and tokens that travel are not refilled.
func (a *allocation) cannotWait(perSecond float64) bool {
	const few = 10 // tokens a second
	return a.misses() && (perSecond <= few || a.waiting > 0 && !a.denies)
}

// deadBand returns the smallest change of n that is worth an assignment, a tenth of n and at least 0.5 % of the limit. Less is
// enough if a region runs out of tokens.
func (div *division) deadBand(dim int, n int64) int64 { return max(tenth(n), div.total()[dim]/200) }

// tenth returns a tenth of n, at least 1. For a region that runs low, a change of a tenth is always worth an assignment:
// what is nothing of the limit can be all that the region needs.
func tenth(n int64) int64 { return max(1, 2*(n/20)) }
