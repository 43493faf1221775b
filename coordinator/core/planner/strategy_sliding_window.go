package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// bySlidingWindow divides a sliding window, which has no rate, only slots. A region needs one slot per token requested
// in a window. Slots in use cannot be recalled, so a region whose lease shrinks enforces the new size immediately, and
// returns the excess slots as they expire.
func bySlidingWindow(l quota.Limit) strategy {
	s := scaleOf(l)
	s.memory = between(5, 300, s.fillTime) // a region needs slots for what arrives in one window
	// In short windows, a region keeps free slots for its largest request even while idle. In longer ones, that would
	// withhold them from other regions for too long.
	if l.Window <= 60*quota.Second {
		s.roomAge = never
	}
	return strategy{
		scale: s, observeLevel: (*levelGuess).observeRequests, refill: refillByLease,
		lostLease: (*demand).lostEpoch, decide: decideSlidingWindow, due: leaseDue,
	}
}

// slots is the planner's view of a region's slots, in whole tokens.
type slots struct {
	*allocation
	slotLimit int64 // the limit that the region enforces on admission
	inUse     int64 // upper bound on the slots in use, which cannot be recalled
	extra     int64 // additional slots from divideFreeSlots
	maxKept   int64 // see limitSlots
	freed     bool  // some slots may have expired; only the region knows how many
	overrun   bool  // see isRegionOverrun
	adopting  bool  // may be adopting a new share, and gets no slots until it has
}

// ready reports whether the region can get slots now.
func (s *slots) ready() bool { return s.assignable() && !s.adopting }

// slotPlan is the state of bySlidingWindow while it plans a key.
type slotPlan struct {
	*division
	all, near []*slots // near is the reachable subset
}

func decideSlidingWindow(div *division) (short bool) {
	p := slotPlan{division: div}
	p.all, p.near = collect(div.allocations, func(a *allocation) slots {
		// Leases that would delay an offer wait for it, unless it has to wait for room anyway.
		lr := div.ledger.Region(a.region.name)
		adopting := div.account.Adopting(lr) || div.account.NeedsOldShare(lr) && !a.region.rollout.noRoom
		return slots{allocation: a, maxKept: math.MaxInt64, adopting: adopting}
	})
	div.confirmAnswered(confirmSlots)
	for _, s := range p.all {
		s.readDemand(div.now, div.scale.idleAfter)
		p.countSlots(s)
		if s.demand != nil {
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
	// Ask reconnected regions how many of their old slots are in use, so that the pool regains the rest immediately
	// instead of when they expire.
	p.reassign(func(a *allocation) bool { return div.account.Lost(a.incarnation) > 0 })
	p.reassign(div.hasLost)
	p.reassign(isCappedByOldLease)
	return missing > 0 || div.anyMisses()
}

// slotAnswer holds the data from a region's last confirmation of a sliding window lease.
type slotAnswer struct {
	limit    quota.Tokens // the confirmed number of slots
	nextFree quota.Micros // when the oldest slot in use expires, or 0 if unknown
}

// confirmSlots extends demand.confirm for sliding windows, whose acknowledgements include the slots in use.
func confirmSlots(d *demand, now quota.Micros, p *position, answer quota.Applied) {
	d.confirm(now, p, answer)
	d.slots = slotAnswer{limit: p.holding.Flight.Lease.Burst}
	if answer.NextFree > 0 {
		d.slots.nextFree = now + quota.MicrosOf(answer.NextFree)
	}
	d.bucket.burst = d.slots.limit
	d.bucket.level = d.slots.limit - answer.InUse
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

// slotDeviations is a region's headroom, in standard deviations of its arrivals per window. Other regions cannot use
// these slots, so a larger value would lower utilization and starve small regions.
const slotDeviations = 0.7

// countSlots sets how many slots a region may use, and how many it has in use.
func (p *slotPlan) countSlots(s *slots) {
	cur := s.cur()[burst]
	s.slotLimit = cur
	s.inUse = cur
	if s.idleFor > p.limit.Window+p.limit.Window/50 {
		s.inUse = 0 // all have expired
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
	case g.epoch: // granted by a previous leader
		s.slotLimit = min(cur, g.burst.Floor())
	}
}

// setWish computes the slot demand of a region that has reported the key.
func (p *slotPlan) setWish(s *slots) {
	d := s.demand
	now := p.now
	s.wish = wish{low: d.denies(now) || d.bucket.level < d.bucket.burst/4, waiting: d.waits(now), largestCost: d.largestCost(now, p.scale)}
	s.overrun = p.isRegionOverrun(s)
	if next := d.nextCost(now); s.asks() && next <= p.scale.burst {
		s.largestCost = next
	}
	expected := d.rate(now, s.region, p.scale) * p.scale.period * headroom
	if d.overload < 0.1 {
		expected = max(expected, float64(s.inUse+s.waiting)) // exact, unlike the rate estimate
	}
	if now-d.lastRequest >= horizon {
		expected = min(expected, float64(s.inUse)) // traffic has paused, but the estimate takes minutes to decay
	}
	cost := float64(max(1, s.largestCost))
	want := max(cost, expected+slotDeviations*math.Sqrt(cost*expected))
	n := int64(math.Ceil(min(want, float64(p.scale.burst))))
	s.part = part{n, n}
}

// isRegionOverrun reports whether a region's denials show more than a few unlucky requests. Under a slow limit, only
// a queue does. Without fair shares it would get slots for its first request alone, and so move once in each window.
func (p *slotPlan) isRegionOverrun(s *slots) bool {
	d := s.demand
	switch {
	case s.saves(p.now):
		return true
	case s.denies && !p.refillsSlowly(d.requestCost()):
		return true
	}
	return d.deniesMany() && s.active() && !p.refillsSlowly(1)
}

// refillsSlowly reports whether freeing cost slots takes at least half a second, so that individual requests matter.
func (p *slotPlan) refillsSlowly(cost float64) bool { return p.scale.perSecond <= 2*cost }

// slotsMayBeFree reports whether the region must be polled for its slots in use and their next expiry, which it returns
// when it confirms an assignment. A busy region's reports already include the former, and the latter is irrelevant if
// slots expire every second.
func (d *demand) slotsMayBeFree(now, window quota.Micros) bool {
	if d.slots.nextFree == 0 || d.bucket.burst == 0 && d.bucket.level == 0 { // an agent without its store may know neither burst nor level
		return d.reportedAt > d.bucket.confirmedAt
	}
	return now >= d.slots.nextFree && now-d.bucket.confirmedAt >= max(quota.Second, window/60)
}

// divide computes the fair shares and the goals.
func (p *slotPlan) divide() {
	left := p.leftInReach()[burst]
	overrun := p.isOverrun(left)
	if !overrun {
		p.divideFreeSlots(left)
	}
	for _, s := range p.near {
		if s.use == idle { // it still needs its slots in use
			s.use = modest
			s.part[burst] = s.inUse
		}
	}
	// A turn can take all free slots from other regions, which a merely anticipated request does not justify.
	p.divideBurst(left, 0, func(a *allocation) bool {
		return a.needsRoom() && (overrun || a.asks() || a.denies || a.saves(p.now))
	})
	p.addSurplus(burst, left)
	p.limitSlots(left)
}

// isOverrun reports whether demand exceeds the reachable slots. Denials are ignored while a fifth of the slots are
// free: they mean that slots are in the wrong region, where fair shares would keep them.
//
// That does not hold if clients ask for far more than the limit. Many slots are then free only because they were taken
// together, and the greediest region would take them all again.
func (p *slotPlan) isOverrun(total int64) bool {
	free := total
	for _, s := range p.near {
		free -= max(s.inUse, s.floor()[burst])
	}
	isOverloaded := p.entry.load.read(p.now, p.limit) > overloadedAbove
	return slices.ContainsFunc(p.all, func(s *slots) bool {
		return s.overrun && (isOverloaded || free < total/5+s.largestCost)
	})
}

// windowLoad is what all regions were asked for in about the last window, as a multiple of the limit. Unlike their
// arrival rates, it never extrapolates from a few requests.
type windowLoad struct {
	multiple float64 // at the time at; it fades exponentially
	at       quota.Micros
}

const (
	overloadedAbove = 1.5
	// maxLoad lets any overload fade within about a window.
	maxLoad = 2 * overloadedAbove
)

func (w *windowLoad) add(now quota.Micros, u quota.Usage, limit quota.Limit) {
	asked := tokens(max(0, u.Admitted-u.Undecided)) + tokens(u.Denied)
	w.multiple = min(w.read(now, limit)+asked/max(1, tokens(limit.Burst)), maxLoad)
	w.at = now
}

func (w *windowLoad) read(now quota.Micros, limit quota.Limit) float64 {
	return w.multiple * decay(now-w.at, limit.Window)
}

// divideFreeSlots gives free slots first to regions with a pending request, and then to all regions for anticipated
// requests. Slots in use are never recalled, because their region would deny requests while others have free slots.
// Under uneven demand, slots move as they expire. That lets a greedy region exceed its fair share, so fair shares are
// used instead whenever a region is overrun.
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
			s.largestCost = 1
			s.waiting = 0
		}
	}
	for _, urgent := range []bool{true, false} {
		for s, n := range split(p.near, left,
			func(s *slots) fairshare.Claim { return s.claim(s.extra, s.moreSlots(urgent)) }) {
			s.extra = n
		}
	}
	for _, s := range p.near {
		s.part[burst] = max(s.inUse, s.floor()[burst]) + s.extra
	}
}

// moreSlots returns the slots needed beyond those in use: for pending requests if urgent, else for anticipated ones.
func (s *slots) moreSlots(urgent bool) int64 {
	switch {
	case urgent && s.asks():
		return max(withMargin(s.largestCost), s.waiting)
	case !urgent && s.active():
		return s.part[burst] - s.inUse
	}
	return 0
}

// slotBand is the dead band of a sliding window: half a standard deviation of n arrivals. It is narrower for long
// windows, where misplaced slots take longer to move.
func (p *slotPlan) slotBand(n int64) int64 {
	factor := min(max(4/p.scale.period, 0.5), 1)
	return max(1, int64(math.Sqrt(float64(n))/2*factor), p.total()[burst]/500)
}

// recallSlots recalls unused leases, and slots that other regions need. A region with too many slots gets a smaller
// lease immediately, and again whenever some of its slots expire, based on the expiry time that it reported.
func (p *slotPlan) recallSlots(missing int64) {
	overcommitted := p.overcommitted()[burst]
	waits := p.anyMisses()
	low := 0
	for _, s := range p.all {
		if s.active() && s.low {
			low++
		}
	}
	for _, s := range p.all {
		if !s.assignable() || !s.leased() {
			continue
		}
		cur := s.cur()[burst]
		floor := s.floor()[burst]
		band := p.slotBand(s.cur()[burst])
		if overcommitted || waits || slices.ContainsFunc(p.inReach, p.awaitsRoom) {
			band = 1
		}
		target := s.goal[burst]
		if !s.active() {
			target = floor
		}
		unused := cur - max(target, s.inUse)
		switch {
		case !s.active() && s.inUse <= partOf(s.share)[burst]:
			p.release(s.allocation, p.level)
		case s.adopting:
		case missing > 0 && (s.slotLimit-target >= band || unused >= band || s.freed && s.inUse > target):
			p.assignSlots(s, target)
		case p.hasExcess(s):
			p.assignSlots(s, s.maxKept)
		case s.freed && (low > 1 || waits): // another region needs slots, or a retry time for its clients
			p.assignSlots(s, s.slotLimit)
		default:
			p.watchSlots(s)
		}
	}
}

// fillSlots distributes the free slots, first up to the fair shares, then towards the goals.
func (p *slotPlan) fillSlots() {
	p.setGrowth(burst, p.spareTokens())
	for _, s := range p.all {
		if !s.ready() || !s.active() && !s.leased() {
			continue
		}
		reserved := partOf(s.reserved())[burst]
		target := reserved + s.growth[burst]
		band := p.slotBand(s.cur()[burst])
		if s.saves(p.now) && s.slotLimit < s.largestCost {
			band = 1
		}
		more := target - s.slotLimit
		if target > s.goal[burst] && s.growth[burst] <= 0 {
			more = s.goal[burst] - s.slotLimit // it has enough slots, and may use more of them
		}
		worthGrowing := s.active() && more > 0 && (more >= band || s.low && (s.misses() || more >= band/10))
		belowShare := s.leased() && !s.holding.Lease.Covers(s.share)
		if worthGrowing && !p.wouldOvertake(s) || belowShare {
			p.assignSlots(s, max(target, s.floor()[burst]))
		}
	}
}

// wouldOvertake reports whether a region saves for a request, while one before it in the queue still awaits its room.
// Its lease must not grow then. It would keep the slots of its last turn, which the other region gets only when they
// expire above a smaller lease.
func (p *slotPlan) wouldOvertake(s *slots) bool {
	return s.saves(p.now) && slices.ContainsFunc(p.near, func(other *slots) bool {
		return p.awaitsRoom(other.allocation) && p.comparePositions(other.allocation, s.allocation) < 0
	})
}

// openWithLease opens an account after the ledger has rejected a credit, because the pool may have fewer slots than
// expected. It leases one region what it already holds, which creates the account and reveals its pool.
func (p *slotPlan) openWithLease() {
	for _, s := range p.all {
		if s.ready() && s.active() {
			p.assignSlots(s, s.cur()[burst])
			return
		}
	}
}

// reassign resends the current lease to the regions that match.
func (p *slotPlan) reassign(match func(*allocation) bool) {
	for _, s := range p.all {
		if s.ready() && match(s.allocation) {
			p.assignSlots(s, s.cur()[burst])
		}
	}
}

// isCappedByOldLease reports whether a region admits less than its standing share, by a lease that the ledger has
// released. A store keeps such a lease if slots were in use at its release, and the share may have grown since.
func isCappedByOldLease(a *allocation) bool {
	d := a.demand
	return !a.held && d != nil && d.showsLease() && d.bucket.epoch > 0 && d.bucket.burst < a.share.Burst
}

// assignSlots plans a lease of n slots, but at least the standing share. Any growth is fully credited.
func (p *slotPlan) assignSlots(s *slots, n int64) {
	lease := quota.Capacity{Rate: quota.Rate{Per: p.limit.Rate.Per}, Burst: quota.Whole(uint64(max(n, 0)))}.Max(s.share)
	p.send(s.allocation, ledger.Assign{Lease: lease, Credit: max(0, lease.Burst-s.reserved().Burst)})
}
