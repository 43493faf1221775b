package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// bySlidingWindow divides a sliding window. It has no rate to divide, only slots. A region needs one for each token that
// its requests ask for in one window. Slots in use cannot be recalled. So a region that should have fewer slots admits by
// its new, smaller lease at once, and returns the others as they move out of the window.
func bySlidingWindow(l quota.Limit) strategy {
	s := scaleOf(l)
	s.memory = between(5, 300, s.fillTime) // a region needs slots for what arrives in one window
	// A region keeps free slots for its largest request also during a pause. In longer windows, others would miss them for too long.
	if l.Window <= 60*quota.Second {
		s.roomAge = never
	}
	return strategy{
		scale: s, observeLevel: (*levelGuess).observeRequests, refill: refillByLease,
		lostLease: (*demand).lostEpoch, decide: decideSlidingWindow, due: leaseDue,
	}
}

// slots is what the planner knows about a region's slots, in whole tokens.
type slots struct {
	*allocation
	slotLimit int64 // how many it may have in use when it admits a request
	inUse     int64 // how many may be in use; they cannot be recalled
	extra     int64 // how many more it gets in divideFreeSlots
	most      int64 // how many it may keep: see limitSlots
	freed     bool  // fewer may be in use, and only the region knows how many
	overrun   bool  // it denies requests of a large limit, and not only a few large ones
	adopting  bool  // it may be adopting another share, and gets no slots before it has
}

// ready reports whether the region can get slots now.
func (s *slots) ready() bool { return s.assignable() && !s.adopting }

// slotPlan is the state of bySlidingWindow while it plans a key.
type slotPlan struct {
	*division
	all, near []*slots // near has those in reach
}

func decideSlidingWindow(div *division) (short bool) {
	p := slotPlan{division: div}
	p.all, p.near = collect(div.allocations, func(a *allocation) slots {
		// Leases that would delay an offer wait for it, unless it has to wait for room anyway.
		lr := div.ledger.Region(a.region.name)
		adopting := div.account.Adopting(lr) || div.account.NeedsOldShare(lr) && !a.region.rollout.noRoom
		return slots{allocation: a, most: math.MaxInt64, adopting: adopting}
	})
	div.confirmAnswered(confirmSlots)
	for _, s := range p.all {
		s.readDemand(div.now, div.scale.idleAfter)
		if p.countSlots(s); s.demand != nil {
			p.setWish(s)
		}
		if div.account.Orphaned() && s.active() {
			s.use = modest
		}
	}
	p.divide()
	missing := div.missing(burst, div.spareTokens())
	p.recallSlots(missing)
	if div.entry.noCredit {
		p.openWithLease()
		return false
	}
	p.fillSlots()
	// Ask regions that are back how many of their old slots are in use. The pool has the others at once, and
	// not only when they would have moved out of the window.
	p.assignAgain(func(a *allocation) bool { return div.account.Lost(a.incarnation) > 0 })
	p.assignAgain(div.hasLost)
	return missing > 0 || div.anyMisses()
}

// slotAnswer is what a region's demand keeps of the last confirmation of a sliding window.
type slotAnswer struct {
	limit    quota.Tokens // how many slots the region may use since
	nextFree quota.Micros // when the first slot in use was to be free, 0 if unknown
}

// confirmSlots is demand.confirm for a sliding window, where the answer says how many slots are in use.
func confirmSlots(d *demand, now quota.Micros, p *position, answer quota.Applied) {
	d.confirm(now, p, answer)
	d.slots = slotAnswer{limit: p.holding.Flight.Lease.Burst}
	if answer.NextFree > 0 {
		d.slots.nextFree = now + quota.MicrosOf(answer.NextFree)
	}
	d.bucket.burst, d.bucket.level = d.slots.limit, d.slots.limit-answer.InUse
}

// nextFree returns how long until the next slot of a sliding window is free, in any region or in the
// pool. It returns 0 if that is unknown.
func (e *entry) nextFree(now quota.Micros, l *ledger.Ledger) quota.Micros {
	next := never
	if a := l.Account(e.key); a != nil && len(a.Returns()) > 0 {
		next = a.Returns()[0].At - l.Clock()
	}
	for i := range e.demands {
		if free := e.demands[i].slots.nextFree - now; free > 0 {
			next = min(next, free)
		}
	}
	if next == never {
		return 0
	}
	return max(next, 0)
}

// slotDeviations is for how many standard deviations of the arrivals in a window a region gets
// slots. Nobody else can use them, so more would lower the use of the limit, and give small regions little.
const slotDeviations = 0.7

// countSlots sets how many slots a region may use, and how many it has in use.
func (p *slotPlan) countSlots(s *slots) {
	cur := s.cur()[burst]
	s.slotLimit, s.inUse = cur, cur
	if s.idleFor > p.limit.Window+p.limit.Window/50 {
		s.inUse = 0 // all of them have moved out of the window
	}
	if s.demand == nil {
		return
	}
	g := &s.demand.bucket
	if g.burst != 0 || g.level != 0 {
		s.inUse = min(s.inUse, max(ceilTokens(g.burst-g.level), 0))
	}
	if s.idleFor >= horizon || p.scale.perSecond <= 1 || g.burst == 0 {
		s.freed = s.demand.slotsMayBeFree(p.now, p.limit.Window) && s.inUse > 0
	}
	switch s.holding.Epoch {
	case 0:
	case g.confirmedEpoch:
		s.slotLimit = s.demand.slots.limit.Floor()
	case g.epoch: // a leader before this one has sent the lease
		s.slotLimit = min(cur, g.burst.Floor())
	}
}

// setWish sets how many slots a region needs that has reported the key.
func (p *slotPlan) setWish(s *slots) {
	d, now := s.demand, p.now
	s.wish = wish{low: d.denies(now) || d.bucket.level < d.bucket.burst/4, waiting: d.waits(now), largestCost: d.largestCost(now, p.scale)}
	s.overrun = s.denies && !p.refillsSlowly(d.requestCost()) || d.deniesMany() && s.active() && !p.refillsSlowly(1)
	if next := d.nextCost(now); s.asks() && next <= p.scale.burst {
		s.largestCost = next
	}
	expected := d.rate(now, s.region, p.scale) * p.scale.period * headroom
	if d.overload < 0.1 {
		expected = max(expected, float64(s.inUse+s.waiting)) // that is exact, and the rate is an estimate
	}
	if now-d.lastRequest >= horizon {
		expected = min(expected, float64(s.inUse)) // it has paused, and its rate fades only within minutes
	}
	cost := float64(max(1, s.largestCost))
	want := max(cost, expected+slotDeviations*math.Sqrt(cost*expected))
	n := int64(math.Ceil(min(want, float64(p.scale.burst))))
	s.part = part{n, n}
}

// refillsSlowly reports whether the slots for a request of this cost take half a second or more. Then single requests matter.
func (p *slotPlan) refillsSlowly(cost float64) bool { return p.scale.perSecond <= 2*cost }

// slotsMayBeFree reports whether the region has to say again how many of its slots are in use, and when
// the next one is free. It says that when it confirms an assignment. A busy region tells the first with
// its reports, and if its slots become free every second, nobody needs the second.
func (d *demand) slotsMayBeFree(now, window quota.Micros) bool {
	if d.slots.nextFree == 0 || d.bucket.burst == 0 && d.bucket.level == 0 { // an agent without its store may know neither burst nor level
		return d.reportedAt > d.bucket.confirmedAt
	}
	return now >= d.slots.nextFree && now-d.bucket.confirmedAt >= max(quota.Second, window/60)
}

// divide sets the fair parts and the goals.
func (p *slotPlan) divide() {
	left := p.leftInReach()[burst]
	overrun := p.isOverrun(left)
	if !overrun {
		p.divideFreeSlots(left)
	}
	for _, s := range p.near {
		if s.use == idle { // it still needs its slots in use
			s.use, s.part[burst] = modest, s.inUse
		}
	}
	// A turn can take all free slots from the others. A request that only may come is not worth that.
	p.divideBurst(left, func(a *allocation) bool {
		return a.needsRoom() && (overrun || a.asks() || a.denies || a.saves(p.now))
	})
	p.addSurplus(burst, left)
	p.limitSlots(left)
}

// isOverrun reports whether regions ask for more than the slots in reach. Denials do not show that while a fifth of the
// slots is free. They come from slots that lie in the wrong region, and fair parts would keep them there.
func (p *slotPlan) isOverrun(total int64) bool {
	free := total
	for _, s := range p.near {
		free -= max(s.inUse, s.floor()[burst])
	}
	return slices.ContainsFunc(p.all, func(s *slots) bool { return s.overrun && free < total/5+s.largestCost })
}

// divideFreeSlots gives free slots first to regions that have too few for a request now, and then to all,
// for requests that may come. No region has to give back slots in use: until they are free, it would deny
// requests although others have free slots. Where demand is uneven, slots change hands as they become free.
// But then a region that asks for much more than its part gets more than its part. So if some region
// is overrun, slots are divided by fair parts instead.
func (p *slotPlan) divideFreeSlots(left int64) {
	for _, s := range p.near {
		left -= max(s.inUse, s.floor()[burst])
	}
	if left < 0 {
		return
	}
	moreMayBeFree := slices.ContainsFunc(p.near, func(s *slots) bool { return s.freed && s.leased() })
	for _, s := range p.near {
		// If some slots are free but too few for its next request, plan for the region's small ones.
		tooFew := left > 0 && s.largestCost > left+max(0, s.floor()[burst]-s.inUse)
		if tooFew && !moreMayBeFree && !s.saves(p.now) {
			s.largestCost, s.waiting = 1, 0
		}
	}
	for _, now := range []bool{true, false} {
		for s, n := range split(p.near, left, func(s *slots) fairshare.Claim { return s.claim(s.extra, s.moreSlots(now)) }) {
			s.extra = n
		}
	}
	for _, s := range p.near {
		s.part[burst] = max(s.inUse, s.floor()[burst]) + s.extra
	}
}

// moreSlots returns how many slots the region needs besides those in use: now, or for requests that may come.
func (s *slots) moreSlots(now bool) int64 {
	switch {
	case now && s.asks():
		return max(withMargin(s.largestCost), s.waiting)
	case !now && s.active():
		return s.part[burst] - s.inUse
	}
	return 0
}

// slotBand is deadBand for a sliding window: half a standard deviation of n arrivals. It is smaller
// for long windows, because slots move slowly there, and stay in the wrong region for long.
func (p *slotPlan) slotBand(n int64) int64 {
	part := min(max(4/p.scale.period, 0.5), 1)
	return max(1, int64(math.Sqrt(float64(n))/2*part), p.total()[burst]/500)
}

// recallSlots recalls slots that other regions need, and leases that are not used. A region with
// too many slots gets a smaller lease at once, and another one each time when some of its slots have
// moved out of the window. It has said when the first one does.
func (p *slotPlan) recallSlots(missing int64) {
	must, waits, low := p.overcommitted()[burst], p.anyMisses(), 0
	for _, s := range p.all {
		if s.active() && s.low {
			low++
		}
	}
	for _, s := range p.all {
		if !s.assignable() || !s.leased() {
			continue
		}
		cur, floor, band := s.cur()[burst], s.floor()[burst], p.slotBand(s.cur()[burst])
		if must || waits || slices.ContainsFunc(p.inReach, p.awaitsRoom) {
			band = 1
		}
		to := s.goal[burst]
		if !s.active() {
			to = floor
		}
		unused := cur - max(to, s.inUse)
		switch {
		case !s.active() && s.inUse <= partOf(s.share)[burst]:
			p.release(s.allocation, p.level)
		case s.adopting:
		case missing > 0 && (s.slotLimit-to >= band || unused >= band || s.freed && s.inUse > to):
			p.assignSlots(s, to)
		case p.hoards(s):
			p.assignSlots(s, s.most)
		case s.freed && (low > 1 || waits): // another region needs slots, or its clients want to know when to come back
			p.assignSlots(s, s.slotLimit)
		default:
			p.watchSlots(s)
		}
	}
}

// fillSlots divides the free slots, first up to the fair parts, then towards the goals.
func (p *slotPlan) fillSlots() {
	p.setGrowth(burst, p.spareTokens())
	for _, s := range p.all {
		if !s.ready() || !s.active() && !s.leased() {
			continue
		}
		reserved := partOf(s.reserved())[burst]
		to, band := reserved+s.growth[burst], p.slotBand(s.cur()[burst])
		if s.saves(p.now) && s.slotLimit < s.largestCost {
			band = 1
		}
		more := to - s.slotLimit
		if to > s.goal[burst] && s.growth[burst] <= 0 {
			more = s.goal[burst] - s.slotLimit // it has enough slots, and may use more of them
		}
		if s.active() && more > 0 && (more >= band || s.low && (s.misses() || more >= band/10)) || s.leased() && !s.holding.Lease.Covers(s.share) {
			p.assignSlots(s, max(to, s.floor()[burst]))
		}
	}
}

// openWithLease opens an account after the ledger has refused credit, because its pool may have
// fewer slots than expected. One region gets a lease of what it has. Then the account exists, and
// the planner knows its pool.
func (p *slotPlan) openWithLease() {
	for _, s := range p.all {
		if s.ready() && s.active() {
			p.assignSlots(s, s.cur()[burst])
			return
		}
	}
}

// assignAgain assigns to some regions what they have.
func (p *slotPlan) assignAgain(to func(*allocation) bool) {
	for _, s := range p.all {
		if s.ready() && to(s.allocation) {
			p.assignSlots(s, s.cur()[burst])
		}
	}
}

// assignSlots plans a lease of n slots, or of the standing share if that has more. Its credit is as
// large as its growth.
func (p *slotPlan) assignSlots(s *slots, n int64) {
	lease := quota.Capacity{Rate: quota.Rate{Per: p.limit.Rate.Per}, Burst: quota.Whole(uint64(max(n, 0)))}.Max(s.share)
	p.send(s.allocation, ledger.Assign{Lease: lease, Credit: max(0, lease.Burst-s.reserved().Burst)})
}
