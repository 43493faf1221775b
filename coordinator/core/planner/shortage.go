package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// urgency grades the demand that the pool cannot cover, even after pending recalls. It determines how small an excess
// is recalled from other regions.
type urgency uint8

const (
	recallNothing  urgency = iota // no shortage
	recallBand                    // slight shortage: recall an excess of a dead band
	recallHalfBand                // clear shortage: recall an excess of half a dead band
	recallAll                     // recall any excess
)

// shortage holds the urgency for rate and for burst.
type shortage [2]urgency

// shortage compares the regions' fair shares with what they hold.
func (div *division) shortage() (short shortage) {
	for dim, over := range div.overcommitted() {
		short[dim] = div.urgency(dim)
		if over {
			short[dim] = recallAll
		}
	}
	return short
}

// smallDeficitDelay is how long a region that is low on tokens waits for a lease change if its deficit is only half a
// dead band.
const smallDeficitDelay = 10 * quota.Second

// missing returns the deficit of the regions and an overdrawn pool in one dimension, net of free capacity and pending
// recalls.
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

// urgency grades the deficit in one dimension.
func (div *division) urgency(dim int) urgency {
	var tolerable int64 // the total deficit that regions can tolerate
	var starved int64   // the largest rate deficit of an assignable region that is low on tokens
	for _, a := range div.allocations {
		share := a.awakeShare()[dim]
		reserved := partOf(a.reserved())[dim]
		need := max(0, max(a.fair[dim], share)-reserved)
		band := div.deadBand(dim, a.fair[dim])
		isStarved := a.low && (need >= tenth(a.fair[dim]) || a.unchangedFor >= smallDeficitDelay && need >= max(1, band/2))
		if !isStarved && need < 2*band && share <= reserved {
			tolerable += need
		}
		if dim == rate && isStarved && a.assignable() {
			starved = max(starved, need)
		}
	}
	switch missing := div.missing(dim, div.spare()[dim]); {
	case dim == burst && missing > 0 && slices.ContainsFunc(div.inReach, div.awaitsRoom):
		return recallAll
	case starved > 0 && div.needsSmallExcesses(dim, missing-tolerable, starved):
		return recallAll
	case missing > tolerable:
		return recallHalfBand
	case missing > 0:
		return recallBand
	}
	return recallNothing
}

// needsSmallExcesses reports whether excesses of at least half a dead band fail to cover the deficit, while smaller
// ones would help a starved region. Otherwise it would starve forever if every other region had slightly too much.
func (div *division) needsSmallExcesses(dim int, missing, starved int64) bool {
	var largeExcess, smallExcess int64
	for _, a := range div.allocations {
		switch excess := a.cur()[dim] - a.goal[dim]; {
		case !a.canGive() || excess <= 0:
		case excess >= div.deadBand(dim, a.cur()[dim])/2:
			largeExcess += excess
		default:
			smallExcess += excess
		}
	}
	return missing > largeExcess && smallExcess >= starved/2
}

// overcommitted reports whether the regions hold more than the limit, or leave too little for the latest
// configuration's standing shares. Assignments in flight count as confirmed. Any excess is then recalled, because until
// it is, a lowered limit is not in effect and no region can adopt the configuration. Nothing is reserved for the new
// share of an unreachable region, which cannot adopt it yet.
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

// cannotWait reports whether the region needs tokens sooner than the refill provides them. Under a fast limit, a region
// that is denying requests does not qualify: the limit is exhausted, and tokens in transit are not refilled.
func (a *allocation) cannotWait(perSecond float64) bool {
	const slowRate = 10 // tokens per second
	return a.misses() && (perSecond <= slowRate || a.waiting > 0 && !a.denies)
}

// deadBand returns the smallest change to n that justifies an assignment: 10% of n, and at least 0.5% of the limit. A
// region that is running out of tokens has a lower threshold.
func (div *division) deadBand(dim int, n int64) int64 { return max(tenth(n), div.total()[dim]/200) }

// tenth returns a tenth of n, and at least 1. Such a change always justifies an assignment for a region that is low on
// tokens, because a negligible fraction of the limit may be all that it needs.
func tenth(n int64) int64 { return max(1, 2*(n/20)) }
