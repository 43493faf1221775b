package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A sliding window has no rate to divide, only slots. A region needs one for each token that its
// requests ask for in one window. Slots in use cannot be recalled. So a region that should have
// fewer slots admits by its new, smaller lease at once, and returns the others as they move out of
// the window.

// slots is what the planner knows about a region's slots, in whole tokens.
type slots struct {
	slotLimit int64 // how many it may have in use when it admits a request
	inUse     int64 // how many may be in use
	freed     bool  // fewer may be in use, and only the region knows how many
	overrun   bool  // it denies requests of a large limit, and not only a few large ones
}

// slotDeviations is for how many standard deviations of the arrivals in a window a region gets
// slots. Nobody else can use them, so more would lower the use of the limit, and give small regions little.
const slotDeviations = 0.7

// slidingWish sets how many slots a region needs, and how many it has in use. d is nil if the region
// has reported nothing.
func (t *division) slidingWish(now quota.Micros, s *allocation, d *demand, r *region) {
	cur := s.cur()[burst]
	s.slots = slots{slotLimit: cur, inUse: cur}
	if s.idleFor > t.limit.Window+t.limit.Window/50 {
		s.inUse = 0 // all of them have moved out of the window
	}
	if d == nil {
		return
	}
	if d.burst != 0 || d.level != 0 {
		s.inUse = min(s.inUse, max(ceilTokens(d.burst-d.level), 0))
	}
	if s.idleFor >= horizon || t.scale.perSecond <= 1 || d.burst == 0 {
		s.freed = d.slotsMayBeFree(now, t.limit.Window) && s.inUse > 0
	}
	switch s.holding.Epoch {
	case 0:
	case d.confirmedEpoch:
		s.slotLimit = d.slotLimit.Floor()
	case d.epoch: // a leader before this one has sent the lease
		s.slotLimit = min(cur, d.burst.Floor())
	}
	expected := d.rate(now, r, t.scale) * t.scale.period * headroom
	if d.overload < 0.1 {
		expected = max(expected, float64(s.inUse+d.waits(now))) // that is exact, and the rate is an estimate
	}
	if now-d.lastRequest >= horizon {
		expected = min(expected, float64(s.inUse)) // it has paused, and its rate fades only within minutes
	}
	s.wish = wish{low: d.denies(now) || d.level < d.burst/4, level: max(d.level.Floor(), 0), waiting: d.waits(now)}
	s.overrun = s.denies && !t.scale.refillsSlowly(d.requestCost()) || d.overloaded() && s.active && !t.scale.refillsSlowly(1)
	s.largestCost = d.largestCost(now, t.scale)
	if next := d.nextCost(now); s.asks && next <= t.scale.burst {
		s.largestCost = next
	}
	cost := float64(max(1, s.largestCost))
	want := max(cost, expected+slotDeviations*math.Sqrt(cost*expected))
	n := int64(math.Ceil(min(want, float64(t.scale.burst))))
	s.part = part{n, n}
	s.lostLease = s.leased() && d.lostSlots(s.holding.Epoch)
}

// slotsMayBeFree reports whether the region has to say again how many of its slots are in use, and when
// the next one is free. It says that when it confirms an assignment. A busy region tells the first with
// its reports, and if its slots become free every second, nobody needs the second.
func (d *demand) slotsMayBeFree(now, window quota.Micros) bool {
	if d.nextFree == 0 || d.burst == 0 && d.level == 0 { // an agent without its store may know neither burst nor level
		return d.reportedAt > d.confirmedAt
	}
	return now >= d.nextFree && now-d.confirmedAt >= max(quota.Second, window/60)
}

// lostSlots is lostLease for a sliding window, where a region may admit by less than its lease.
func (d *demand) lostSlots(epoch quota.Epoch) bool {
	return d.reportedAt == d.lastRequest && d.reportedAt > d.confirmedAt+routeAge && d.epoch < epoch
}

// decideSliding is decide for a sliding window.
func (t *division) decideSliding(ops []ledger.Op, e *entry) ([]ledger.Op, shortage) {
	if t.orphaned {
		for _, s := range t.allocations {
			s.active = false
		}
	}
	left := t.total()[burst]
	for _, s := range t.allocations {
		if !s.reachable {
			s.fair = s.floor().max(partOf(s.reserved()))
			s.goal = s.fair
			left -= s.fair[burst]
		}
	}
	overrun := slices.ContainsFunc(t.allocations, func(s *allocation) bool { return s.overrun })
	if !overrun {
		t.divideFreeSlots(left)
	}
	t.setFair(burst, left, nil)
	// A turn can take all free slots from the others. A request that only may come is not worth that.
	if winner := t.burstTurn(); winner != nil && (overrun || winner.asks || winner.denies) {
		t.setFair(burst, left, winner)
	}
	t.addSurplus(burst, left-t.newcomerReserve(burst))

	lack := t.missingSlots()
	ops = t.recallSlots(ops, lack)
	if e.noCredit {
		return t.openWithLease(ops), shortage{}
	}
	ops = t.findLost(t.fillSlots(ops))
	return t.repairSlots(ops), shortage{some: [2]bool{burst: lack > 0 || t.anyMisses()}}
}

// divideFreeSlots gives free slots first to regions that have too few for a request now, and then to all,
// for requests that may come. No region has to give back slots in use: until they are free, it would deny
// requests although others have free slots. Where demand is uneven, slots change hands as they become free.
// But then a region that asks for much more than its part gets more than its part. So if some region
// is overrun, slots are divided by fair parts instead.
func (t *division) divideFreeSlots(left int64) {
	near := t.reachable()
	for _, s := range near {
		left -= max(s.inUse, s.floor()[burst])
		s.growth[burst] = 0
	}
	if left < 0 {
		return
	}
	moreMayBeFree := slices.ContainsFunc(near, func(s *allocation) bool { return s.freed && s.leased() })
	for _, s := range near {
		// If some slots are free but too few for its next request, plan for the region's small ones.
		if !moreMayBeFree && left > 0 && s.largestCost > left+max(0, s.floor()[burst]-s.inUse) {
			s.largestCost, s.waiting = 1, 0
		}
	}
	for _, now := range []bool{true, false} {
		for i, n := range t.split(near, left, func(s *allocation) fairshare.Claim {
			return fairshare.Claim{Weight: s.weight, Floor: s.growth[burst], Want: s.moreSlots(now)}
		}) {
			near[i].growth[burst] = n
		}
	}
	for _, s := range near {
		s.part[burst] = max(s.inUse, s.floor()[burst]) + s.growth[burst]
	}
}

// moreSlots returns how many slots the region needs besides those in use: now, or for requests that may come.
func (s *allocation) moreSlots(now bool) int64 {
	switch {
	case now && s.asks:
		return max(withMargin(s.largestCost), s.waiting)
	case !now && s.active:
		return s.part[burst] - s.inUse
	}
	return 0
}

// missingSlots returns how many slots regions lack beyond those that the pool has or will soon get
// back.
func (t *division) missingSlots() int64 {
	missing := -t.freeSlots()
	if pool := t.pool.Burst; pool < 0 {
		missing += ceilTokens(-pool)
	}
	for _, s := range t.allocations {
		reserved := partOf(s.reserved())[burst]
		missing += max(0, max(s.fair[burst], s.floor()[burst])-reserved)
		if s.reachable && s.inFlight() {
			missing -= max(0, reserved-partOf(s.arriving())[burst])
		}
	}
	return missing
}

// slotBand is deadBand for a sliding window: half a standard deviation of n arrivals. It is smaller
// for long windows, because slots move slowly there, and stay in the wrong region for long.
func (t *division) slotBand(n int64) int64 {
	part := min(max(4/t.scale.period, 0.5), 1)
	return max(1, int64(math.Sqrt(float64(n))/2*part), t.total()[burst]/500)
}

// freeSlots returns how many slots the pool can give away.
func (t *division) freeSlots() int64 { return max(0, min(t.spare()[burst], t.level.Floor())) }

// recallSlots recalls slots that other regions need, and leases that are not used. A region with
// too many slots gets a smaller lease at once, and another one each time when some of its slots have
// moved out of the window. It has said when the first one does.
func (t *division) recallSlots(ops []ledger.Op, missing int64) []ledger.Op {
	must, waits, low := t.overcommitted()[burst], t.anyMisses(), 0
	for _, s := range t.allocations {
		if s.active && s.low {
			low++
		}
	}
	for _, s := range t.allocations {
		if !s.assignable() || !s.leased() {
			continue
		}
		cur, floor, band := s.cur()[burst], s.floor()[burst], t.slotBand(s.cur()[burst])
		if must || waits {
			band = 1
		}
		to := s.goal[burst]
		if !s.active {
			to = floor
		}
		idle := cur - max(to, s.inUse)
		switch {
		case !s.active && s.inUse <= partOf(s.share)[burst]:
			ops = append(ops, t.release(s, t.level))
		case s.adopting:
		case missing > 0 && (s.slotLimit-to >= band || idle >= band || s.freed && s.inUse > to):
			ops = append(ops, t.assignSlots(s, to))
		case s.freed && (low > 1 || t.anyMisses()): // another region needs slots, or its clients want to know when to come back
			ops = append(ops, t.assignSlots(s, s.slotLimit))
		}
	}
	return ops
}

// fillSlots divides the free slots, first up to the fair parts, then towards the goals.
func (t *division) fillSlots(ops []ledger.Op) []ledger.Op {
	t.setGrowth(burst, t.freeSlots())
	for _, s := range t.allocations {
		if !s.assignable() || s.adopting || !s.active && !s.leased() {
			continue
		}
		reserved := partOf(s.reserved())[burst]
		to, band := reserved+s.growth[burst], t.slotBand(s.cur()[burst])
		more := to - s.slotLimit
		if to > s.goal[burst] && s.growth[burst] <= 0 {
			more = s.goal[burst] - s.slotLimit // it has enough slots, and may use more of them
		}
		if s.active && more > 0 && (more >= band || s.low && (s.misses || more >= band/10)) || s.leased() && !s.holding.Lease.Covers(s.share) {
			ops = append(ops, t.assignSlots(s, max(to, s.floor()[burst])))
		}
	}
	return ops
}

// findLost asks regions that are back how many of their old slots are in use. The pool has the others at once, and
// not only when they would have moved out of the window.
func (t *division) findLost(ops []ledger.Op) []ledger.Op {
	for _, s := range t.allocations {
		if s.assignable() && !s.adopting && t.account.Lost(s.incarnation) > 0 {
			ops = append(ops, t.assignSlots(s, s.cur()[burst]))
		}
	}
	return ops
}

// openWithLease opens an account after the ledger has refused credit, because its pool may have
// fewer slots than expected. One region gets a lease of what it has. Then the account exists, and
// the planner knows its pool.
func (t *division) openWithLease(ops []ledger.Op) []ledger.Op {
	for _, s := range t.allocations {
		if s.assignable() && !s.adopting && s.active {
			return append(ops, t.assignSlots(s, s.cur()[burst]))
		}
	}
	return ops
}

// repairSlots assigns the same lease again to regions that have lost it.
func (t *division) repairSlots(ops []ledger.Op) []ledger.Op {
	for _, s := range t.allocations {
		if s.assignable() && !s.adopting && s.leased() && s.lostLease {
			ops = append(ops, t.assignSlots(s, s.cur()[burst]))
		}
	}
	return ops
}

// assignSlots plans a lease of n slots, or of the standing share if that has more. Its credit is as
// large as its growth.
func (t *division) assignSlots(s *allocation, n int64) ledger.Assign {
	lease := quota.Capacity{Rate: quota.Rate{Per: t.limit.Rate.Per}, Burst: quota.Whole(uint64(max(n, 0)))}.Max(s.share)
	return t.send(s, ledger.Assign{Lease: lease, Credit: max(0, lease.Burst-s.reserved().Burst)})
}
