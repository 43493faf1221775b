package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// decide appends the lease changes that are worth proposing now, at most one for each region
// and none while another is in flight. It also returns what regions lack.
func (t *division) decide(ops []ledger.Op, now quota.Micros, e *entry) ([]ledger.Op, shortage) {
	if t.limit.Window > 0 {
		return t.decideSliding(ops, e)
	}
	if t.orphaned {
		return t.releaseAll(ops), shortage{}
	}
	if recalled := t.recallRoom(ops); len(recalled) > len(ops) {
		return recalled, shortage{}
	}
	if t.fixedWindow {
		return t.decideFixedWindow(ops, now, e)
	}
	credit := !e.noCredit
	if credit {
		if ops, done := t.evenOut(ops); done {
			return ops, shortage{}
		}
	}
	t.divide()
	short := t.shortage()
	ops = t.shrink(ops, short, credit)
	ops = t.grow(ops, credit)
	return t.repair(ops), short
}

// recallRoom recalls the empty part of the regions' buckets after a limit was raised. The pool has the tokens for it, and
// no room: see ledger.Overflow. This comes first, because a region that has all of the burst expects no more tokens.
// A limit whose tokens are not divided fills within seconds anyway.
func (t *division) recallRoom(ops []ledger.Op) []ledger.Op {
	overflow := t.account.Overflow()
	if overflow < quota.Token || !t.scale.dividesTokens || !t.busy() {
		return ops
	}
	var all quota.Tokens
	for _, s := range t.reachable() {
		all += s.reserved().Burst
	}
	for _, s := range t.reachable() {
		if !s.assignable() || !s.canGive() || all == 0 {
			continue
		}
		if s.mustStayAwake { // only for a moment
			t.deferred = true
			continue
		}
		// A region that has not reported the key counts as full, but it has its part of the empty room, too.
		to := s.cur()
		to[burst] = max(s.floor()[burst], min(s.has, to[burst]-ceilTokens(overflow.Part(s.reserved().Burst, all))))
		if to[burst] < s.cur()[burst] {
			ops = append(ops, t.assign(s, to, false))
		}
	}
	return ops
}

// releaseAll ends all leases. If this wakes a share, it waits until there is room for the share.
func (t *division) releaseAll(ops []ledger.Op) []ledger.Op {
	for _, s := range t.allocations {
		if s.assignable() && s.held && t.fits(s.share, s) {
			ops = append(ops, t.release(s, t.level))
		}
	}
	return ops
}

// shrink recalls what other regions need, and leases that are not used. If no region lacks
// anything, active regions keep what they have, in case their demand comes back.
//
// A standing share that its region does not use is recalled like a lease: it sleeps until no
// region needs more than its share of the key.
func (t *division) shrink(ops []ledger.Op, short shortage, credit bool) []ledger.Op {
	waits := slices.ContainsFunc(t.allocations, func(s *allocation) bool { return s.waiting > 0 })
	low := slices.ContainsFunc(t.allocations, func(s *allocation) bool { return s.reachable && s.active && s.low })
	for _, s := range t.allocations {
		if !s.assignable() || !s.canGive() {
			continue
		}
		cur, wanted := s.cur(), false
		to := cur
		for dim := range cur {
			excess, band := cur[dim]-s.goal[dim], t.deadBand(dim, cur[dim])
			if excess <= 0 || !short.some[dim] {
				continue
			}
			to[dim] = s.goal[dim]
			wanted = wanted || short.must[dim] || (excess >= band || short.much[dim] && excess >= max(1, band/2)) && !t.tooSoon(s, dim)
		}
		// A large burst does no harm while the bucket is empty. But tokens that the region does not
		// need can help others: regions that lack rate, and, if this one is idle, any region that
		// runs out of tokens.
		if more := s.level - s.goal[burst]; (t.lacksRate || low && !s.usedLately && s.idleFor >= unreportedAge) && !t.scale.dividesTokens && more >= t.deadBand(burst, cur[burst]) {
			to[burst], wanted = s.goal[burst], true
		}
		if !s.active {
			to = to.min(partOf(s.share).max(s.goal))
			to[rate] = min(to[rate], s.goal[rate])
			// Leave 1 % of the limit's burst, so that the next requests are admitted at once. This
			// costs no rate. But if tokens are divided or requests wait, these may be the last ones.
			if !t.scale.dividesTokens && !waits {
				to[burst] = max(to[burst], min(cur[burst], t.total()[burst]/100))
			}
		}
		if s.mustStayAwake {
			to = to.max(partOf(s.share.Min(s.lease())))
		}
		wanted = wanted && to != cur
		switch {
		case !wanted && !s.active && s.leased():
			rest := cur.min(partOf(s.share))
			if (s.lease().Covers(s.share) || !t.busy()) && t.fits(s.share, s) {
				ops = append(ops, t.release(s, t.level))
			} else if rest != cur {
				ops = append(ops, t.assign(s, rest, credit))
			}
		case wanted && !s.active:
			ops = append(ops, t.assign(s, to, credit))
		case wanted:
			// The region gets no other assignment until it has confirmed this one. So if only one of
			// rate and burst shrinks, let the other one grow now.
			for dim, free := range t.spare() {
				if to[dim] == cur[dim] {
					to[dim] += max(0, min(free, s.goal[dim]-cur[dim]))
				}
			}
			ops = append(ops, t.assign(s, to, credit))
		}
	}
	return ops
}

// grow assigns what the pool has now. What depends on a recall is planned again when the recall
// is confirmed.
func (t *division) grow(ops []ledger.Op, credit bool) []ledger.Op {
	spare := t.spare()
	if spare == (part{}) {
		return ops
	}
	for dim := range spare {
		t.setGrowth(dim, spare[dim])
	}
	for _, s := range t.allocations {
		if !s.assignable() || !s.active && !s.leased() {
			continue
		}
		cur, to := s.cur(), partOf(s.reserved())
		enough := false
		for dim := range to {
			to[dim] += s.growth[dim]
			more, band := to[dim]-cur[dim], t.deadBand(dim, cur[dim])
			// Tokens from the pool need burst to travel with, however little it is.
			enough = enough || dim == burst && more > 0 && s.fromPool > 0 || (more >= band || s.low && more >= min(max(1, band/10), tenth(cur[dim]))) && !t.tooSoon(s, dim)
		}
		if enough {
			ops = append(ops, t.assign(s, to.max(cur), credit))
		}
	}
	return ops
}

// setGrowth divides what is free in one dimension, in four steps. First it makes room for standing
// shares that have to grow, because their regions adopt no configuration before. Then it gives the
// burst with which tokens of the pool travel. Then it raises regions to their fair parts, and then
// towards their goals. Only the last step leaves the reserve for newcomers in the pool.
func (t *division) setGrowth(dim int, free int64) {
	for _, s := range t.allocations {
		s.growth[dim] = 0
	}
	give := func(free int64, claim func(s *allocation) (want part, weight int64)) {
		for i, n := range t.split(t.allocations, free, func(s *allocation) fairshare.Claim {
			if s.reachable && s.inFlight() {
				return fairshare.Claim{}
			}
			want, weight := claim(s)
			return fairshare.Claim{Weight: weight, Floor: s.growth[dim], Want: want[dim] - partOf(s.reserved())[dim]}
		}) {
			t.allocations[i].growth[dim] = n
		}
	}
	give(free, func(s *allocation) (part, int64) { return s.awakeShare(), s.weight })
	if dim == burst {
		give(free, func(s *allocation) (part, int64) {
			return part{burst: ceilTokens(s.reserved().Burst) + s.fromPool}, s.weight
		})
	}
	give(free, func(s *allocation) (part, int64) { return s.fair, s.weight })
	give(free-t.newcomerReserve(dim), func(s *allocation) (part, int64) {
		if !s.assignable() || !s.active {
			return part{}, 0
		}
		return s.goal, s.part[rate]
	})
}

// repair assigns the same lease again to regions that have lost it.
func (t *division) repair(ops []ledger.Op) []ledger.Op {
	for _, s := range t.allocations {
		if s.assignable() && s.leased() && s.lostLease {
			ops = append(ops, t.assign(s, s.cur(), false))
		}
	}
	return ops
}
