package planner

import "github.com/quorate/quorate/coordinator/quota"

// leaseChanges moves each region's lease of a token bucket towards its goal, the part of the limit that the region
// should have. A lease has two dimensions, rate and burst. Each change costs two Raft entries, so a change within the
// dead band is not made.
type leaseChanges struct {
	*division
	policy bucketPolicy
}

// bucketPolicy is the part in which the two strategies for token buckets differ.
type bucketPolicy interface {
	// tooSoon reports whether a change of the region's rate or burst has to wait. If so, it defers the plan.
	tooSoon(a *allocation, dim int) bool
	// mostCredit returns how many tokens a growth of the region's burst may bring.
	mostCredit(a *allocation, growth quota.Tokens) quota.Tokens
	// holdsUnneededTokens reports whether the region has tokens that others need. Tokens move only with burst, so its
	// burst is then cut to the goal, even if no region lacks burst.
	holdsUnneededTokens(*allocation) bool
	// idleBurst returns how much of its burst a recall leaves to a region that is not active.
	idleBurst() int64
}

// plan adds the assignments, and reports whether any region is short of rate or burst.
func (c leaseChanges) plan(short shortage) bool {
	c.shrink(short)
	c.grow()
	c.repair()
	return short != shortage{}
}

// shrink recalls what other regions need, and leases that are not used. If no region lacks
// anything, active regions keep what they have, in case their demand comes back.
//
// A standing share that its region does not use is recalled like a lease, and lent to the others. The region gets it
// back once no region needs more than its own share of the key.
func (c leaseChanges) shrink(short shortage) {
	for _, a := range c.allocations {
		if !a.canGive() {
			continue
		}
		to, worth := c.excessCut(a, short)
		switch to = c.keeps(a, to); {
		case worth && to != a.cur():
			c.assign(a, c.growOtherDimension(a, to), c.policy.mostCredit)
		case !a.active() && a.leased():
			c.retire(a)
		}
	}
}

// excessCut returns the region's lease without the excess that others need, and whether that is worth an assignment.
func (c leaseChanges) excessCut(a *allocation, short shortage) (to part, worth bool) {
	to = a.cur()
	for dim, cur := range a.cur() {
		excess, band := cur-a.goal[dim], c.deadBand(dim, cur)
		if excess <= 0 || short[dim] == recallNothing {
			continue
		}
		if short[dim] >= recallHalfBand {
			band /= 2
		}
		to[dim] = a.goal[dim]
		worth = worth || short[dim] == recallAll || excess >= band && !c.policy.tooSoon(a, dim)
	}
	if c.policy.holdsUnneededTokens(a) {
		to[burst], worth = a.goal[burst], true
	}
	return to, worth
}

// keeps adjusts the result of a cut. An idle region is cut further, down to its goal. No region is cut below a standing
// share that may not be lent out.
func (c leaseChanges) keeps(a *allocation, to part) part {
	if !a.active() {
		to = to.min(part{a.goal[rate], max(a.goal[burst], partOf(a.share)[burst])})
		// The goals do not count idle bursts, so those of many regions can take the room that a new share needs.
		if idle := min(a.cur()[burst], c.policy.idleBurst()); idle > to[burst] && !c.overcommitted()[burst] {
			to[burst] = idle
		}
	}
	if a.mustStayAwake() {
		to = to.max(partOf(a.share.Min(a.lease())))
	}
	return to
}

// growOtherDimension raises an active region's rate in the assignment that cuts its burst, or the other way round.
// Otherwise the raise would wait a round trip, because a region has one unconfirmed assignment at a time.
func (c leaseChanges) growOtherDimension(a *allocation, to part) part {
	for dim, cur := range a.cur() {
		if a.active() && to[dim] == cur {
			to[dim] += max(0, min(c.spare()[dim], a.goal[dim]-cur))
		}
	}
	return to
}

// retire returns an idle region from its lease to its standing share. While others still borrow that share, the lease
// must stay, and is only capped at the size of the share.
func (c leaseChanges) retire(a *allocation) {
	if (a.lease().Covers(a.share) || !c.busy()) && c.canWake(a) {
		c.release(a, c.level)
	} else if rest := a.cur().min(partOf(a.share)); rest != a.cur() {
		c.assign(a, rest, c.policy.mostCredit)
	}
}

// grow assigns what the pool has now. What depends on a recall is planned again when the recall
// is confirmed.
func (c leaseChanges) grow() {
	spare := c.spare()
	if spare == (part{}) {
		return
	}
	for dim, free := range spare {
		c.setGrowth(dim, free)
	}
	for _, a := range c.allocations {
		if !a.assignable() || !a.active() && !a.leased() {
			continue
		}
		to := partOf(a.reserved())
		to[rate], to[burst] = to[rate]+a.growth[rate], to[burst]+a.growth[burst]
		// An assignment carries tokens only if it adds burst, so any growth of the burst is worth it then.
		if c.worthGrowth(a, rate, to) || c.worthGrowth(a, burst, to) || a.fromPool > 0 && to[burst] > a.cur()[burst] {
			c.assign(a, to.max(a.cur()), c.policy.mostCredit)
		}
	}
}

// worthGrowth reports whether the growth of one dimension is worth an assignment now.
func (c leaseChanges) worthGrowth(a *allocation, dim int, to part) bool {
	cur := a.cur()[dim]
	band := c.deadBand(dim, cur)
	if a.low {
		band = min(max(1, band/10), tenth(cur))
	}
	if dim == burst && c.awaitsRoom(a) {
		band = 1
	}
	return to[dim]-cur >= band && !c.policy.tooSoon(a, dim)
}
