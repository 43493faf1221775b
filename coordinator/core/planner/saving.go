package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region with queued callers admits nothing until it has accumulated the cost of the first request. Its tokens look
// unused meanwhile, but giving them to cheap requests in other regions would starve that request. The region therefore
// keeps its tokens, burst and rate. In return, it takes no tokens that another region's queue is waiting for.

// persistenceFraction is the fraction of its refill time for which a request must be retried before its region saves
// for it. Other regions may deny small requests for the whole refill time, which a few retries do not justify.
const persistenceFraction = 1.0 / 30

// saving tracks the largest request that a region keeps denying.
type saving struct {
	cost        quota.Tokens // 0 if there is none
	since, last quota.Micros // when it was first and last reported
	qualifiesAt quota.Micros // saving starts once last reaches this time
	// spent is what the region has since admitted while its burst could hold the request. Once it reaches cost, either
	// the request was admitted or other requests are not queueing behind it.
	spent quota.Tokens
	// A request that exceeds the region's burst leaves its queue, and is back by asideUntil if the burst has grown. Until
	// then, cheaper requests pass it, so they do not count as spent.
	asideUntil quota.Micros
}

// observe updates s from a report that contains requests.
func (s *saving) observe(now quota.Micros, u quota.Usage, sc scale) {
	hasRoom := u.Burst >= s.cost
	admitted := max(0, u.Admitted-u.Undecided)
	switch {
	case !hasRoom:
		s.asideUntil = now + askAge
	case now >= s.asideUntil || admitted >= s.cost:
		s.spent += admitted
	}
	// A request that now fits is not reported while an earlier one is at the head of its queue.
	isQueued := hasRoom && u.Refused > 0 && s.lasts(now)
	// A request that was refunded is probably retried.
	isOver := s.spent >= s.cost && !u.GaveBack
	switch {
	case isOver || !s.isRecent(now):
		*s = saving{}
	case u.Largest >= s.cost || isQueued:
		s.last = now
	}
	cost := largestRefused(u)
	if cost > s.cost && sc.isWorthSaving(cost) {
		delay := between(0, sc.period, persistenceFraction*tokens(cost)/sc.perSecond)
		*s = saving{cost: cost, since: now, last: now, qualifiesAt: now + max(pauseAge, delay)}
	}
}

// isWorthSaving reports whether cost accumulates gradually enough for other regions to take parts of it.
func (s scale) isWorthSaving(cost quota.Tokens) bool {
	return s.perSecond > 0 && (cost > quota.Token || tokens(cost) > s.perSecond*shortestTurn)
}

// largestRefused returns the largest cost that may have been denied in u. u.Refused is the smallest.
func largestRefused(u quota.Usage) quota.Tokens {
	if u.Denied+max(0, u.Undecided) >= u.Largest {
		return u.Largest
	}
	return u.Refused
}

// askAge is how long a waiting request may go unreported. It retries every second, and may wait for a lease each time.
const askAge = 3 * quota.Second

// isRecent reports whether the request is still being retried.
func (s *saving) isRecent(now quota.Micros) bool { return s.cost > 0 && now-s.last < askAge }

// lasts reports whether the request is still being retried, and has been for long enough to save for it.
func (s *saving) lasts(now quota.Micros) bool {
	return s.isRecent(now) && s.last >= s.qualifiesAt
}

// saves reports whether the region is saving tokens for a request.
func (a *allocation) saves(now quota.Micros) bool {
	return a.demand != nil && a.demand.saving.lasts(now)
}

// awaitsRoom reports whether a region is due more burst for the request that it is saving for. The dead band does not
// apply then, because the request needs every last token.
func (div *division) awaitsRoom(a *allocation) bool {
	if !a.saves(div.now) {
		return false
	}
	cost := ceilTokens(a.demand.saving.cost)
	return a.cur()[burst] < cost && cost <= a.fair[burst]
}

// anySaves reports whether any reachable region is saving for a request.
func (div *division) anySaves() bool {
	return slices.ContainsFunc(div.inReach, func(a *allocation) bool { return a.saves(div.now) })
}

// savesFor returns how many tokens a region may withhold from the others. It is 0 while the pool is overdrawn.
// A queue keeps even a single token. A request under two limits needs a token of each at once, and would starve if the
// first were recalled before the second arrives.
func (p *stocks) savesFor(s *stock) int64 {
	switch d := s.demand; {
	case d == nil || p.level < 0 || p.pool.Burst < 0:
		return 0
	case s.saves(p.now):
		return ceilTokens(d.saving.cost)
	case d.starvedAt == 0 || p.now-d.lastRequest >= askAge:
		return 0
	case d.hasQueue(p.now) || p.anySaves():
		return max(1, ceilTokens(d.refused))
	}
	return 0
}
