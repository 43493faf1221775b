package planner

import "github.com/quorate/quorate/coordinator/quota"

// A region whose callers wait in a queue admits nothing until the refill has brought the cost of the first. Its tokens
// look unused meanwhile. If they went to cheap requests of other regions, that request would never pass. So the region
// keeps them, with their room and its rate. It gives them only to a region that has been saving for longer.

// saving is a request of several tokens that a region has refused again and again, without admitting another.
type saving struct {
	cost        quota.Tokens // 0 if there is none
	since, last quota.Micros // the first and the last report of it
}

// observe takes a report with requests.
func (s *saving) observe(now quota.Micros, u quota.Usage) {
	hasAdmitted := u.Admitted > max(0, u.Undecided) || u.Undecided < 0
	switch {
	case u.Refused <= quota.Token:
		*s = saving{}
	case hasAdmitted || u.Refused != s.cost || now-s.last >= pauseAge:
		*s = saving{cost: u.Refused, since: now, last: now}
	default:
		s.last = now
	}
}

// lasts reports whether the request still comes, and has for longer than a single one waits for a lease.
func (s *saving) lasts(now quota.Micros) bool {
	return s.cost > 0 && s.last-s.since >= pauseAge && now-s.last < pauseAge
}

// saves reports whether the region saves for a request.
func (a *allocation) saves(now quota.Micros) bool {
	return a.demand != nil && a.demand.saving.lasts(now)
}

// savings returns how many of its tokens a region keeps from another, which may be nil. It keeps none that a
// lowered limit lacks.
func (p *stocks) savings(s, from *stock) int64 {
	if !s.saves(p.now) || p.level < 0 || p.pool.Burst < 0 {
		return 0
	}
	if from != nil && from.saves(p.now) && from.demand.saving.since < s.demand.saving.since {
		return 0
	}
	return min(s.has, ceilTokens(s.demand.saving.cost))
}
