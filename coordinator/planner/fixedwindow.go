package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A fixed window has no rate to divide, only tokens, which are spent once. They are divided as in
// divide_tokens.go.
//
// The leader has no clock that says when a window is over (see fixedwindow.go of the ledger). But
// then nobody asks for its key any more. So the leases are released some time after the last
// request, and the account is dropped when the ledger allows it.

const (
	// windowIdleAge is how long after the last request the leases of a window are released.
	// releaseSpread spreads the releases of windows that end at the same time.
	windowIdleAge = 60 * quota.Second
	releaseSpread = 30 * quota.Second
	// forgetAge is how long after the last report the account of a window is dropped, and a region's
	// demand for other keys forgotten.
	forgetAge = 600 * quota.Second
)

// fixedWindowWishes sets what each region has of a fixed window, and what it needs.
func (t *Term) fixedWindowWishes(now quota.Micros, div *division, e *entry) {
	for _, s := range div.allocations {
		d := e.demand(s.region)
		s.idleFor = now - e.addedAt
		s.wish = wish{}
		s.countTokens(now, d)
		if d == nil {
			continue
		}
		s.idleFor = min(s.idleFor, now-d.lastRequest)
		s.active = now-d.lastRequest < windowIdleAge && !s.full && (s.held || d.needsMore(now, s.share.Burst))
		s.lostLease = s.leased() && d.lostLease(s.holding.Epoch, s.holding.Lease)
		if !s.active {
			continue
		}
		s.waiting = d.waits(now)
		s.expectRequests(now, d, d.rate(now, t.regions[s.region], div.scale))
		s.asks, s.misses = d.asks(now), d.misses(now)
		s.low = d.denies(now) || s.has < s.largestCost
	}
}

// decideFixedWindow is decide for a fixed window.
func (t *division) decideFixedWindow(ops []ledger.Op, now quota.Micros, e *entry) ([]ledger.Op, shortage) {
	if ops, idle := t.releaseIdle(ops, now, e); idle {
		return ops, shortage{}
	}
	credit := !e.noCredit
	before := len(ops)
	if ops = t.makeRoom(ops); len(ops) > before {
		return ops, shortage{}
	}
	lack := t.topUp()
	for _, s := range t.allocations {
		if s.fromPool == 0 {
			continue
		}
		if !credit {
			s.fromPool = 0 // without credit, growth would lose its tokens
		}
		ops = append(ops, t.assign(s, part{burst: ceilTokens(s.reserved().Burst) + s.fromPool}, credit))
	}
	short := shortage{some: [2]bool{burst: t.recall(lack)}}
	for _, s := range t.allocations {
		if s.givesBack {
			ops = append(ops, t.assign(s, part{burst: s.target}, false))
		}
	}
	return t.repair(ops), short
}

// releaseIdle releases all leases some time after the last request. If idle is set, nothing else has
// to be done for the key.
func (t *division) releaseIdle(ops []ledger.Op, now quota.Micros, e *entry) (_ []ledger.Op, idle bool) {
	if t.busy() || now < t.idleAt(e) {
		return ops, false
	}
	return t.releaseAll(ops), true
}

// idleAt returns when the leases are released if there are no more requests.
func (t *division) idleAt(e *entry) quota.Micros {
	last := e.addedAt
	for i := range e.demands {
		last = max(last, e.demands[i].lastRequest)
	}
	return last + windowIdleAge + quota.Micros(fairshare.Rank(string(t.key), "")%uint64(releaseSpread))
}

// makeRoom cuts leases if a lowered limit or the standing shares of the newest configuration need
// the capacity. It cuts bursts whose tokens are spent first.
func (t *division) makeRoom(ops []ledger.Op) []ledger.Op {
	if !t.overcommitted()[burst] {
		return ops
	}
	left := t.scale.burst
	for _, s := range t.allocations {
		if !s.reachable {
			left -= ceilTokens(s.reserved().Burst)
		}
	}
	for i, n := range t.split(t.reachable(), left, func(s *allocation) fairshare.Claim {
		return fairshare.Claim{Weight: s.weight, Floor: s.floor()[burst], Want: s.has}
	}) {
		s := t.reachable()[i]
		if s.assignable() && s.leased() && n < s.cur()[burst] {
			ops = append(ops, t.assign(s, part{burst: n}, false))
		}
	}
	return ops
}

// fixedWindowDue returns when a key must be planned even if there are no reports.
func (t *division) fixedWindowDue(now quota.Micros, l *ledger.Ledger, e *entry) quota.Micros {
	if e.short || !t.exists {
		return now + shortAge
	}
	if idle := t.idleAt(e); now < idle && t.held() {
		return idle
	}
	due := max(now+quota.Second, e.reportedAt+forgetAge)
	if a := l.Account(e.key); a != nil {
		due = max(due, now+a.Left(l.Clock()))
	}
	return due
}

// poolFull reports whether the pool is full, as it is if there has never been a request.
func (t *division) poolFull() bool { return t.level >= max(t.pool.Burst, 0) }

// held reports whether some region has a lease, or an assignment in flight.
func (t *division) held() bool {
	return slices.ContainsFunc(t.allocations, func(s *allocation) bool { return s.held })
}
