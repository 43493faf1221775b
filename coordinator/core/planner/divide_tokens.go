package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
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
// no token, other regions do not keep theirs for requests that may come. When requests have stopped, rest.go applies.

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

// tokenScale returns the scale of a limit whose tokens are divided.
func tokenScale(l quota.Limit) scale {
	s := scaleOf(l)
	s.overloadAge = pauseAge // who pauses does not always ask for more than there is
	return s
}

// confirmTokens is demand.confirm for a bucket whose tokens are counted between reports.
func confirmTokens(d *demand, now quota.Micros, p *position, answer quota.Applied) {
	if d.bucket.epoch < p.holding.Epoch { // else the last report is from after the change
		d.bucket.advance(now, p.lease())
	}
	d.confirm(now, p, answer)
}

// stock is how many tokens a region has, and how many it should have.
type stock struct {
	*allocation
	tokenCount
	need      int64 // expected requests within the horizon; 0 if paused
	want      int64 // the same, but at least minWant, and not 0 if paused
	most      int64 // the same for maxHorizons, at most an equal part of all tokens
	paused    bool  // no requests since pauseAge
	target    int64 // how many it should have
	givesBack bool  // it has to return what it has above its target
}

// stocks is a division whose tokens are divided.
type stocks struct {
	*division
	all, near []*stock // near has those in reach
}

// newStocks counts the tokens of all regions.
func newStocks(div *division) stocks {
	all, near := collectInto(&div.space.stocks, div.allocations, func(a *allocation) stock {
		return stock{allocation: a, tokenCount: countTokens(div.now, &a.position, a.demand, div.refill)}
	})
	return stocks{div, all, near}
}

// expectRequests sets how many tokens an active region will need, from the tokens a second that
// its requests have asked for. It expects fewer after a silence.
func (s *stock) expectRequests(now quota.Micros, asked float64) {
	d, silence := s.demand, now-s.demand.lastRequest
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
}

// runsLow reports whether the region needs more tokens now, and should have more.
func (s *stock) runsLow() bool {
	return s.active() && s.target > s.has && (s.low || s.has < max(s.largestCost, s.waiting) || 2*s.has < min(s.want, s.target))
}

// tokensLeft returns how many tokens can be divided: those in the pool and in reachable regions.
func (p *stocks) tokensLeft() int64 {
	n := p.level.Floor()
	for _, s := range p.near {
		n += s.has + s.returning()
	}
	return n
}

// topUp sets the targets of all regions, and how many tokens from the pool go to regions that run
// low. It returns how many tokens the pool lacks for that, and for a limit that was lowered.
func (p *stocks) topUp() (lack int64) {
	left := p.tokensLeft()
	lack = max(0, -p.level.Floor())
	for _, s := range p.near {
		s.most = min(s.most, left/int64(len(p.near)))
	}
	p.setTargets(left, nil)
	if winner := p.tokenTurn(left); winner != nil {
		p.setTargets(left, winner)
	}
	spare := p.spareTokens()
	var low []*stock
	for _, s := range p.near {
		if s.active() && !s.paused && s.has < max(1, s.largestCost) && s.has < left {
			p.deferred = true // its target grows when others pause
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
	for s, n := range split(low, spare, func(s *stock) fairshare.Claim { return s.claim(0, s.target-s.has) }) {
		s.fromPool, spare, lack = n, spare-n, lack-n
	}
	for s, n := range split(low, spare, func(s *stock) fairshare.Claim { return fairshare.Claim{Weight: s.want, Want: s.most - s.target} }) {
		s.fromPool += n
	}
	return lack
}

// setTargets divides the tokens that are left, in four turns: what requests wait for, what active
// regions need soon, what paused regions want, and then more for all of these. If some region is not active, a part is
// kept for it. Shares that cannot sleep keep their tokens, and regions their savings. The winner gets enough for
// its next request.
func (p *stocks) setTargets(left int64, winner *stock) {
	total, asking, least := left, 0, int64(0)
	for _, s := range p.near {
		s.target = min(s.has, max(s.floor()[burst], p.savesFor(s)))
		if s == winner {
			s.target = max(s.target, min(withMargin(s.largestCost), (s.largestCost+left)/2)) // others keep half of the rest
		}
		if s.active() {
			asking++
			least += min(s.want, max(s.largestCost, minWant, s.waiting))
		}
	}
	if asking < len(p.near) {
		total = max(min(least, left), left-left/int64(asking+1))
	}
	for turn := range 4 {
		for s, n := range split(p.near, total, func(s *stock) fairshare.Claim {
			c := s.claim(s.target, s.wantIn(turn, p.now))
			if turn == 3 {
				c.Weight = s.need
			}
			return c
		}) {
			s.target = min(n, p.mayKeep(s.allocation, left))
		}
	}
}

// wantIn returns the claim of the region in one turn of setTargets.
func (s *stock) wantIn(turn int, now quota.Micros) int64 {
	switch {
	case !s.active(), s.paused && turn < 2:
		return 0
	case turn == 0 && s.waiting > 0: // more come before the tokens do
		return s.waiting + s.need*int64(recallTime)/int64(horizon)
	case turn == 0:
		return 0
	case !s.paused && turn < 3:
		return s.need
	case s.demand.justBegan(now):
		return max(s.want, s.most)
	}
	return s.want
}

// tokenTurn returns the region whose turn it is to get enough tokens for its next request, nil if
// all regions get enough. Regions that have a request now come before those that expect one.
func (p *stocks) tokenTurn(left int64) *stock {
	large := slices.DeleteFunc(slices.Clone(p.near), func(s *stock) bool { return !s.active() || s.paused || s.largestCost > left })
	anyAsks := slices.ContainsFunc(large, (*stock).asks)
	large = slices.DeleteFunc(large, func(s *stock) bool { return anyAsks && !s.asks() || s.largestCost <= s.target })
	if len(large) == 0 {
		return nil
	}
	return large[p.turn%uint64(len(large))]
}

// recall chooses regions that have to return tokens above their targets, until the pool has what it lacks. neededNow says
// that some region cannot wait for them. It reports whether any tokens come back.
func (p *stocks) recall(lack int64, neededNow bool) (some bool) {
	if lack <= 0 {
		return false
	}
	for _, s := range p.all {
		if n := s.returning(); n > 0 {
			lack, some = lack-n, true
		}
	}
	smallest, worth := p.smallestHelp(), int64(math.Ceil(p.scale.perSecond*seconds(recallTime)))
	// Regions keep tokens for requests that may come, unless another one denies a request for which the refill is too slow.
	mayKeep := !neededNow && !slices.ContainsFunc(p.near, func(s *stock) bool {
		return s.runsLow() && (s.misses() || s.denies) && s.largestCost <= s.target && s.largestCost-s.has > worth
	})
	if neededNow {
		worth = 1
	}
	for _, s := range p.near {
		if s.target = max(s.target, s.floor()[burst]); mayKeep && !s.paused {
			s.target = max(s.target, s.part[burst])
		}
		switch excess := s.has - s.target; {
		case lack <= 0 || !s.canGive() || s.fromPool > 0:
		case excess < max(1, min(s.target, smallest)/10, worth):
			p.deferred = p.deferred || s.has > 0 // its target falls when it pauses
		case s.mustStayAwake(): // only for a moment
			p.deferred = true
		default:
			lack, some, s.givesBack = lack-excess, true, true
		}
	}
	return some
}

// smallestHelp returns the least that helps a region that runs low: its target, or what it lacks for a request. That decides
// what is worth a recall. If more were recalled, the tokens would go back and forth.
func (p *stocks) smallestHelp() int64 {
	smallest := p.scale.burst
	for _, s := range p.near {
		if s.runsLow() {
			smallest = min(smallest, s.target)
			if s.misses() && s.has < s.largestCost && s.largestCost <= s.target {
				smallest = min(smallest, s.target-s.has)
			}
		}
	}
	return smallest
}

// mostCredit is only what the region should get, plus what no longer fits into the smaller pool.
func (p *stocks) mostCredit(a *allocation, growth quota.Tokens) quota.Tokens {
	return max(quota.Whole(uint64(a.fromPool)), p.level-max(0, p.pool.Burst-growth))
}

// recallRoom recalls the empty part of the regions' buckets after a limit was raised, and reports whether it has. The pool has
// the tokens for it, and no room: see ledger.Overflow. This comes first, because a region that has all of the burst expects
// no more tokens. A limit whose tokens are not divided fills within seconds anyway.
func (p *stocks) recallRoom() (some bool) {
	overflow := p.account.Overflow()
	if overflow < quota.Token || !p.busy() {
		return false
	}
	var all quota.Tokens
	for _, s := range p.near {
		all += s.reserved().Burst
	}
	for _, s := range p.near {
		if !s.canGive() || all == 0 {
			continue
		}
		if s.mustStayAwake() { // only for a moment
			p.deferred = true
			continue
		}
		// A bucket that is known to be full has no room to give. Its tokens would only fill the pool again, so the recalls
		// would go on until it is empty. One that merely counts as full has its part of the empty room.
		keep := s.has
		if s.demand == nil || s.demand.unknown(p.now) {
			keep = min(keep, s.cur()[burst]-ceilTokens(overflow.Part(s.reserved().Burst, all)))
		}
		to := s.cur()
		to[burst] = max(s.floor()[burst], keep)
		if to[burst] < s.cur()[burst] {
			p.assign(s.allocation, to, withoutCredit)
			some = true
		}
	}
	return some
}
