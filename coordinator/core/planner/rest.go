package planner

import (
	"container/heap"
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

// When a region fails, its tokens are lost. Under traffic, a region may hold all remaining tokens, because more
// requests are likely. Once traffic has stopped everywhere, the key is at rest, and a region keeps at most its standing
// share plus half of the remainder, so that the client can fail over to any other region. With 5 per hour:
//
//	                        eu   elsewhere
//	before                  1    4
//	a request in eu         4    0
//	at rest                 2    2

// restAge is the time from a key's last reported request until it is at rest. It exceeds askAge, so no request is still
// waiting, but lets the report and the recall complete within 5 seconds.
const restAge = 7 * quota.Second / 2

// lastRequest returns when a request for the key was last reported by any region.
func (e *entry) lastRequest() quota.Micros {
	last := e.addedAt
	for i := range e.demands {
		last = max(last, e.demands[i].lastRequest)
	}
	return last
}

// isAtRest reports whether the key's traffic has stopped. A visit is reported late, so it does not count as traffic.
func (e *entry) isAtRest(now quota.Micros) bool {
	last := e.lastRequest()
	return now-last >= restAge || e.visitedAt > 0 && last == e.visitedAt
}

// postponeRest restarts the timer that replans the key when it comes to rest.
func (e *entry) postponeRest(now quota.Micros) {
	e.restAt = now + restAge
	if e.index >= 0 {
		heap.Fix(&e.lane.queue, e.index)
	}
}

// staysCalm reports whether u is a single request for a key at rest that left enough tokens for the next one. Growing
// the lease for such requests would move tokens back and forth for every slow client.
func (e *entry) staysCalm(now quota.Micros, u quota.Usage) bool {
	isSingle := u.Admitted <= u.Largest && u.Denied <= 0 && u.Refused <= 0
	return isSingle && u.Level >= max(u.Largest, quota.Token) && now-e.lastRequest() >= restAge
}

// hasPeers reports whether there is another region to which clients could move.
func (div *division) hasPeers() bool { return len(div.allocations) > 1 }

// replanWithin schedules the key to be planned again after at most wait.
func (div *division) replanWithin(wait quota.Micros) { div.lookAt = min(div.lookAt, div.now+wait) }

// withHalfOfRest returns own plus half of the amount by which all exceeds it.
func withHalfOfRest(own, all int64) int64 { return own + max(0, all-own)/2 }

// minAtRest returns the tokens that an active region may always keep, for callers that cannot wait: enough to retry a
// denied request if that many are left, and otherwise one.
func (a *allocation) minAtRest(left int64) int64 {
	if !a.active() {
		return 0
	}
	if retry := ceilTokens(a.demand.refused); retry <= left {
		return max(1, retry)
	}
	return 1
}

// mayKeep returns how many of the remaining tokens a region may hold.
func (div *division) mayKeep(a *allocation, left int64) int64 {
	switch {
	case a.isEvacuated():
		return 0
	case !div.atRest:
		return math.MaxInt64
	}
	return max(withHalfOfRest(partOf(a.share)[burst], left), a.minAtRest(left))
}

// rateAtRest returns the rate at which a region's bucket fills no faster than the pool, but at least its share's rate.
func (div *division) rateAtRest(a *allocation) int64 {
	return max(partOf(a.share)[rate], (a.cur()[rate]+div.spare()[rate])/2)
}

// recallExcess recalls the tokens that regions hold beyond mayKeep, and reports whether there were any.
func (p *stocks) recallExcess() (recalled bool) {
	left := p.tokensLeft()
	for _, s := range p.near {
		keep := p.mayKeep(s.allocation, left)
		cur := s.cur()
		switch {
		case !s.assignable() || !s.leased() || cur[burst] <= keep:
		case s.has > keep || s.isEvacuated():
			p.assign(s.allocation, part{min(cur[rate], p.rateAtRest(s.allocation)), keep}, withoutCredit)
			recalled = true
		case cur[rate] > p.spare()[rate]: // refilling may push it above keep
			wait, _ := s.lease().TimeTo(s.exact, quota.Whole(uint64(keep+1)))
			p.replanWithin(max(wait, quota.Second))
		}
	}
	return recalled
}

// keepsReserve reports whether the key is at rest with tokens in its pool. If the pool is empty, the refill goes to the
// regions that had requests, until they hold an excess.
func (p *tokenPlan) keepsReserve() bool { return p.atRest && p.level >= quota.Token }

// burstAtRest returns the burst that a bucket needs to hold its share of the refill until the limit is full.
func (p *tokenPlan) burstAtRest(s *stock) int64 {
	missing := float64(max(0, p.scale.burst-p.tokensLeft()))
	refill := missing * float64(s.cur()[rate]) / float64(max(1, p.total()[rate]))
	room := min(s.has+int64(math.Ceil(refill)), p.mayKeep(s.allocation, p.scale.burst))
	if !s.active() {
		return min(room, s.cur()[burst])
	}
	return room
}

// limitRatesAtRest stops the rate that recallExcess returned to the pool from being granted again.
func (p *tokenPlan) limitRatesAtRest() {
	for _, a := range p.inReach {
		maxRate := max(a.cur()[rate], p.rateAtRest(a), a.floor()[rate])
		a.fair[rate] = min(a.fair[rate], maxRate)
		a.goal[rate] = min(a.goal[rate], maxRate)
	}
}

// limitBurstsAtRest reserves burst in the pool for the tokens that recallExcess returned. A lease that took this burst
// would take the tokens too, and they would be recalled again on every round trip.
func (p *tokenPlan) limitBurstsAtRest() {
	unfilledBurst := max(0, p.spare()[burst]-p.level.Floor())
	for _, a := range p.inReach {
		a.goal[burst] = min(a.goal[burst], a.burstForCredit()+unfilledBurst)
		a.fair[burst] = min(a.fair[burst], a.goal[burst])
	}
}
