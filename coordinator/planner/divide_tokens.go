package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// Fixed windows, and token buckets by the minute, the hour or the day, hold far more tokens than
// they refill within seconds. A region that runs out cannot wait for a better rate. So the planner
// divides the tokens themselves, those in the pool and those in the regions' buckets:
//
//	left   = tokens in the pool + tokens in the regions, as last reported
//	want   = tokens that a region will need within the horizon
//	target = water-filling of left by want, less a part for a newcomer
//
// A region that runs low gets tokens from the pool, up to its target. If the pool has too few,
// regions with more than their targets give tokens back. The part for a newcomer is as large as
// that of an active region. So a single active region gets half of the tokens, and half of the rest
// when it runs low again. Nothing is kept for a newcomer while requests wait, nor of the last few tokens: a limit of 5
// can be spent completely in any region. If requests wait in a region, or if it has a request of a small limit and
// no token, other regions do not keep theirs for requests that may come.
//
// Tokens travel only with burst. So a region that gets tokens gets a larger burst, and a region
// that returns tokens keeps only the burst for the others. When no region lacks tokens any more,
// the burst that this frees is divided in proportion to the rates.

const (
	// horizon is for how long a region should have tokens. It is much longer than a round trip to
	// the coordinator.
	horizon = 10 * quota.Second
	// minWant is how many tokens an active region gets at least, if there are enough, because
	// requests come in bursts and each assignment takes a round trip.
	minWant = 48
	// maxHorizons is for how many horizons a region can get tokens, up to an equal part. More
	// tokens save assignments, but they are lost if the region is lost.
	maxHorizons = 5
	// pauseAge is how long after its last request a region counts as paused.
	pauseAge = 2 * quota.Second
	// recallTime is about how long tokens take from one region to another. They are recalled only if
	// they are more than the limit refills in this time.
	recallTime = quota.Second / 2
)

// stock is how many tokens a region has, and how many it should have.
type stock struct {
	has          int64        // as they will be when the assignment in flight is confirmed
	exact        quota.Tokens // the same with a part of the next one
	reported     int64        // as they are now
	need         int64        // expected requests within the horizon; 0 if paused
	want         int64        // the same, but at least minWant, and not 0 if paused
	most         int64        // the same for maxHorizons, at most an equal part of all tokens
	justBegan    bool         // its requests began less than 1 s ago, so their rate is uncertain
	paused       bool         // no requests since pauseAge
	target       int64        // how many it should have
	fromPool     int64        // how many it gets from the pool now
	unchangedFor quota.Micros // time since the last change of its lease
	givesBack    bool         // it has to return what it has above its target
}

// countTokens sets how many tokens the region has: those last reported, and those that it got since.
func (s *allocation) countTokens(now quota.Micros, d *demand) {
	lease := s.lease()
	level := lease.Burst // without a report, assume a full bucket
	s.unchangedFor = never
	if d != nil {
		level, s.unchangedFor = d.level, now-d.confirmedAt
		// A lease that has ended has no epoch any more, but what came with its end counts.
		if d.epoch < max(s.holding.Epoch, d.confirmedEpoch) {
			level = d.counted()
		} else if s.inFlight() {
			n := max(0, level.Floor()) // the report says that the assignment has arrived
			s.has, s.reported, s.exact = n, n, max(0, level)
			return
		}
		if !s.neverRefills { // refunds can bring more than the burst
			level, _ = lease.Refill(min(level, lease.Burst), now-d.levelAt)
		}
		if d.unknown(now) {
			level = max(level, lease.Burst)
		}
	}
	s.reported = max(0, level.Floor())
	if s.inFlight() {
		level = min(level+s.holding.Flight.Credit, s.arriving().Burst)
	}
	s.has, s.exact = max(0, level.Floor()), max(0, level)
}

// expectRequests sets how many tokens an active region will need, from the tokens a second that
// its requests have asked for. It expects fewer after a silence.
func (s *allocation) expectRequests(now quota.Micros, d *demand, asked float64) {
	silence := now - d.lastRequest
	if silence < horizon {
		s.largestCost = max(1, d.nextCost(now))
	}
	// If the bucket is empty, requests may be waiting for tokens, and these are not reported again.
	s.paused = silence >= pauseAge && (!d.emptied || silence >= horizon)
	if silence >= pauseAge {
		s.want = max(int64(math.Ceil(min(asked, d.requestCost()/seconds(silence))*seconds(horizon))), s.largestCost)
		if silence >= horizon {
			s.want = min(s.want, 1) // less than one request is expected, and a part of its cost is of no use
		}
		if !s.paused {
			s.need = s.want
		}
		return
	}
	s.need = max(int64(math.Ceil(asked*seconds(horizon))), s.largestCost, s.waiting)
	s.want = max(s.need, minWant)
	s.most = maxHorizons * s.want
	s.justBegan = now-d.resumedAt < quota.Second
}

// returning returns how many tokens the region is about to give back.
func (s *allocation) returning() int64 { return max(0, s.reported-s.has) }

// runsLow reports whether the region needs more tokens now, and should have more.
func (s *allocation) runsLow() bool {
	return s.reachable && s.active && s.target > s.has && (s.low || s.has < max(s.largestCost, s.waiting) || 2*s.has < min(s.want, s.target))
}

// tokensLeft returns how many tokens can be divided: those in the pool and in reachable regions.
func (t *division) tokensLeft() int64 {
	n := t.level.Floor()
	for _, s := range t.reachable() {
		n += s.has + s.returning()
	}
	return n
}

// topUp sets the targets of all regions, and how many tokens from the pool go to regions that run
// low. It returns how many tokens the pool lacks for that, and for a limit that was lowered.
func (t *division) topUp() (lack int64) {
	left := t.tokensLeft()
	lack = max(0, -t.level.Floor())
	near := t.reachable()
	for _, s := range near {
		s.most = min(s.most, left/int64(len(near)))
	}
	t.setTargets(left, nil)
	if winner := t.tokenTurn(left); winner != nil {
		t.setTargets(left, winner)
	}
	spare := max(0, min(t.level.Floor(), t.spare()[burst]))
	var low []*allocation
	for _, s := range t.reachable() {
		if s.active && !s.paused && s.has < max(1, s.largestCost) && s.has < left {
			t.deferred = true // its target grows when others pause
		}
		if s.runsLow() {
			lack += s.target - s.has
			if s.assignable() {
				low = append(low, s)
			} else { // keep them for it until the assignment in flight has arrived
				spare = max(0, spare-(s.target-s.has))
			}
		}
	}
	for i, n := range t.split(low, spare, func(s *allocation) fairshare.Claim { return fairshare.Claim{Weight: s.weight, Want: s.target - s.has} }) {
		s := low[i]
		s.fromPool = n
		spare, lack = spare-n, lack-n
	}
	for i, n := range t.split(low, spare, func(s *allocation) fairshare.Claim { return fairshare.Claim{Weight: s.want, Want: s.most - s.target} }) {
		low[i].fromPool += n
	}
	return lack
}

// setTargets divides the tokens that are left, in four turns: what requests wait for, what active
// regions need soon, what paused regions want, and then more for all of these. If some region is not active, a part is
// kept for it. Shares that cannot sleep keep their tokens. The winner gets enough for its next
// request.
func (t *division) setTargets(left int64, winner *allocation) {
	near, total := t.reachable(), left
	asking, least := 0, int64(0)
	for _, s := range near {
		s.target = min(s.has, s.floor()[burst])
		if s == winner {
			s.target = max(s.target, min(withMargin(s.largestCost), (s.largestCost+left)/2)) // others keep half of the rest
		}
		if s.active {
			asking++
			least += min(s.want, max(s.largestCost, minWant, s.waiting))
		}
	}
	if asking < len(near) {
		total = max(min(least, left), left-left/int64(asking+1))
	}
	for turn := range 4 {
		for i, n := range t.split(near, total, func(s *allocation) fairshare.Claim {
			c := fairshare.Claim{Weight: s.weight, Floor: s.target, Want: s.wantIn(turn)}
			if turn == 3 {
				c.Weight = s.need
			}
			return c
		}) {
			near[i].target = n
		}
	}
}

// wantIn returns the claim of the region in one turn of setTargets.
func (s *allocation) wantIn(turn int) int64 {
	switch {
	case !s.active, s.paused && turn < 2:
		return 0
	case turn == 0 && s.waiting > 0: // more come before the tokens do
		return s.waiting + s.need*int64(recallTime)/int64(horizon)
	case turn == 0:
		return 0
	case !s.paused && turn < 3:
		return s.need
	case s.justBegan:
		return max(s.want, s.most)
	}
	return s.want
}

// tokenTurn returns the region whose turn it is to get enough tokens for its next request, nil if
// all regions get enough. Regions that have a request now come before those that expect one.
func (t *division) tokenTurn(left int64) *allocation {
	asking := func(now bool) (all []*allocation) {
		for _, s := range t.reachable() {
			if s.active && !s.paused && s.largestCost <= left && (s.asks || !now) {
				all = append(all, s)
			}
		}
		return all
	}
	large := asking(true)
	if len(large) == 0 {
		large = asking(false)
	}
	large = slices.DeleteFunc(large, func(s *allocation) bool { return s.largestCost <= s.target })
	if len(large) == 0 {
		return nil
	}
	return large[t.turn%uint64(len(large))]
}

// anyMisses reports whether some region needs tokens now, and would have to wait for them. If many come in a second, a
// region that denies requests does not need them: the limit is used up, and tokens that travel are not refilled.
func (t *division) anyMisses() bool {
	const few = 10 // tokens a second
	return slices.ContainsFunc(t.reachable(), func(s *allocation) bool {
		comes := t.scale.perSecond
		if t.fixedWindow {
			comes = float64(s.need) / float64(max(1, s.largestCost)) / seconds(horizon)
		}
		return s.misses && (comes <= few || s.waiting > 0 && !s.denies)
	})
}

// recall chooses regions that have to return tokens above their targets, until the pool has what it
// lacks. It reports whether any tokens come back.
func (t *division) recall(lack int64) (some bool) {
	if lack <= 0 {
		return false
	}
	// smallest is the least that helps a region that runs low: its target, or what it lacks for a request. That decides
	// what is worth a recall. If more were recalled, the tokens would go back and forth.
	smallest := t.scale.burst
	for _, s := range t.allocations {
		if s.runsLow() {
			smallest = min(smallest, s.target)
			if s.misses && s.has < s.largestCost && s.largestCost <= s.target {
				smallest = min(smallest, s.target-s.has)
			}
		}
		if n := s.returning(); n > 0 {
			lack, some = lack-n, true
		}
	}
	worth := int64(math.Ceil(t.scale.perSecond * seconds(recallTime)))
	// Regions keep tokens for requests that may come, unless another one denies a request for which the refill is too slow.
	starves := slices.ContainsFunc(t.allocations, func(s *allocation) bool {
		return s.runsLow() && (s.misses || s.denies) && s.largestCost <= s.target && s.largestCost-s.has > worth
	})
	neededNow := t.anyMisses()
	if neededNow {
		worth = 1
	}
	for _, s := range t.allocations {
		if s.target = max(s.target, s.floor()[burst]); !neededNow && !s.paused && !starves {
			s.target = max(s.target, s.part[burst])
		}
		if lack <= 0 || !s.assignable() || !s.canGive() || s.fromPool > 0 {
			continue
		}
		if s.has-s.target < max(1, min(s.target, smallest)/10, worth) {
			t.deferred = t.deferred || s.has > 0 // its target falls when it pauses
			continue
		}
		if s.mustStayAwake { // only for a moment
			t.deferred = true
			continue
		}
		lack, some, s.givesBack = lack-(s.has-s.target), true, true
	}
	return some
}

// joinParts brings parts of a token together for a region that has a request and no whole token, if all
// parts are enough for it. It reports whether other regions have to return theirs first.
func (t *division) joinParts() (some bool) {
	if !t.anyMisses() {
		return false
	}
	next := t.tokenTurn(math.MaxInt64)
	if next == nil || !next.misses || !next.assignable() || t.tokensLeft() >= next.largestCost {
		return false // whole tokens are divided by topUp
	}
	need, sum := quota.Whole(uint64(next.largestCost))-next.exact, t.level
	var others []*allocation
	for _, s := range t.reachable() {
		if s != next && s.exact > 0 && s.unchangedFor >= quota.Second && s.assignable() && s.canGive() && !s.mustStayAwake && s.floor()[burst] == 0 {
			others, sum = append(others, s), sum+s.exact
		}
	}
	switch {
	case t.level >= need:
		next.fromPool = max(next.fromPool, min(ceilTokens(t.level), t.spare()[burst]))
	case sum >= need:
		for _, s := range others {
			s.target, s.givesBack, some = 0, true, true
		}
	}
	return some
}

// tooSoon reports whether a change of the rate has to wait, because the lease has changed or requests have begun a
// moment ago. If tokens are divided, a late change of the rate costs few tokens. But during a change the
// region cannot get any. A region that needs no more than its share keeps it for a moment after its
// last request.
func (t *division) tooSoon(s *allocation, dim int) bool {
	since := s.unchangedFor
	if !s.leased() && !s.active {
		since = s.idleFor
	}
	if dim == burst || !t.scale.dividesTokens || !s.justBegan && seconds(since) >= t.scale.fillTime/60 {
		return false
	}
	t.deferred = true
	return true
}

// setBursts turns the targets into bursts, in four turns:
//
//   - what regions need for the tokens that they have or get now. A region that returns tokens has
//     only this;
//   - what active regions need for the noise of their arrivals;
//   - room for what the rate of each lease brings in the time in which the limit fills, because a full bucket wastes
//     its rate. It follows the rate and not the tokens, or the leases of idle keys would never come to rest;
//   - what they have already.
func (t *division) setBursts(left int64) {
	t.lacksTokens = t.recall(t.topUp()) || t.joinParts()
	near := t.reachable()
	for _, s := range near {
		s.fair[burst] = s.floor()[burst]
	}
	for turn := range 4 {
		if turn == 1 {
			left -= t.staysInPool()
		}
		for i, n := range t.split(near, left, func(s *allocation) fairshare.Claim {
			return fairshare.Claim{Weight: s.weight, Floor: s.fair[burst], Want: t.burstIn(turn, s)}
		}) {
			near[i].fair[burst], near[i].goal[burst] = n, n
		}
	}
}

// burstIn returns the claim of the region in one turn of setBursts.
func (t *division) burstIn(turn int, s *allocation) int64 {
	switch {
	case s.givesBack:
		return s.target
	case turn == 0 && s.fromPool == 0:
		return s.has
	case turn == 1 && s.active && !s.paused:
		return s.part[burst]
	case turn == 1:
		return 0
	case turn == 2 && s.leased():
		room, cur := int64(s.lease().Rate.PerSecond()*t.scale.fillTime), s.cur()[burst]
		if !s.active || room-cur < min(t.scale.burst/7, room/4) { // a smaller difference is not worth a change
			return min(room, cur)
		}
		return room
	}
	return ceilTokens(s.reserved().Burst) + s.fromPool // tokens travel only with more burst
}

// staysInPool returns how many tokens stay in the pool. The burst for them stays there, too.
func (t *division) staysInPool() int64 {
	n := t.level.Floor()
	for _, s := range t.allocations {
		n -= s.fromPool
	}
	return max(0, n)
}
