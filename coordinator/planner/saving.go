package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region whose callers wait in a queue admits nothing until the refill has brought the cost of the first. Its tokens
// look unused meanwhile. If they went to cheap requests of other regions, that request would never pass. So the region
// keeps them, with their room and its rate. In return it takes none for which another region's queue waits.

// proof is for what part of its refill time a request has to keep coming before its region saves for it. Others may
// deny small requests for all of that time, which a few retries of a huge one are not worth.
const proof = 1.0 / 30

// saving is the largest request that a region refuses again and again.
type saving struct {
	cost        quota.Tokens // 0 if there is none
	since, last quota.Micros // the first and the last report of it
	provenAt    quota.Micros // it counts once last has reached this
	// spent is what the region has admitted since, while it had room for the request. When that reaches cost, the
	// request has passed, or others do not queue behind it.
	spent quota.Tokens
}

// observe takes a report with requests.
func (s *saving) observe(now quota.Micros, u quota.Usage, by scale) {
	hasRoom := u.Burst >= s.cost
	if hasRoom {
		s.spent += max(0, u.Admitted-u.Undecided)
	}
	// A request that has just got room does not ask while an earlier one is the head of its queue.
	isQueued := hasRoom && u.Refused > 0 && s.lasts(now)
	// A request that has waited here, and that another limit has then denied, looks admitted and given back.
	isOver := s.spent >= s.cost && !u.GaveBack
	switch {
	case isOver || !s.isRecent(now):
		*s = saving{}
	case u.Largest >= s.cost || isQueued:
		s.last = now
	}
	cost := largestRefused(u)
	if cost > s.cost && by.isWorthSaving(cost) {
		takes := between(0, by.period, proof*tokens(cost)/by.perSecond)
		*s = saving{cost: cost, since: now, last: now, provenAt: now + max(pauseAge, takes)}
	}
}

// isWorthSaving reports whether the refill brings a cost in parts that other regions could take.
func (s scale) isWorthSaving(cost quota.Tokens) bool {
	return s.perSecond > 0 && (cost > quota.Token || tokens(cost) > s.perSecond*shortestTurn)
}

// largestRefused returns the largest cost that a report may have refused. Its Refused is the smallest.
func largestRefused(u quota.Usage) quota.Tokens {
	if u.Denied+max(0, u.Undecided) >= u.Largest {
		return u.Largest
	}
	return u.Refused
}

// askAge is how long a request that waits may go unreported. It asks every second, and may wait for a lease each time.
const askAge = 3 * quota.Second

// isRecent reports whether the request still comes.
func (s *saving) isRecent(now quota.Micros) bool { return s.cost > 0 && now-s.last < askAge }

// lasts reports whether the request still comes, and has for long enough.
func (s *saving) lasts(now quota.Micros) bool {
	return s.isRecent(now) && s.last >= s.provenAt
}

// saves reports whether the region saves for a request.
func (a *allocation) saves(now quota.Micros) bool {
	return a.demand != nil && a.demand.saving.lasts(now)
}

// awaitsRoom reports whether a region is to get room for the request that it saves for. Then no change of a burst is
// too small, because the request needs the last token as much as the first.
func (div *division) awaitsRoom(a *allocation) bool {
	if !a.saves(div.now) {
		return false
	}
	cost := ceilTokens(a.demand.saving.cost)
	return a.cur()[burst] < cost && cost <= a.fair[burst]
}

// anySaves reports whether some region in reach saves for a request.
func (div *division) anySaves() bool {
	return slices.ContainsFunc(div.inReach, func(a *allocation) bool { return a.saves(div.now) })
}

// savesFor returns up to how many tokens a region keeps from the others. It keeps none that a lowered limit lacks.
func (p *stocks) savesFor(s *stock) int64 {
	switch d := s.demand; {
	case d == nil || p.level < 0 || p.pool.Burst < 0:
		return 0
	case s.saves(p.now):
		return ceilTokens(d.saving.cost)
	case d.starvedAt > 0 && p.now-d.lastRequest < askAge && p.anySaves():
		return ceilTokens(d.refused)
	}
	return 0
}
