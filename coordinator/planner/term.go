package planner

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Term is the state of the planner for one term. It is not safe for concurrent use.
type Term struct {
	timing      quota.Timing
	number      uint64
	regions     map[string]*region
	schedule    schedule
	ticked      quota.Micros // when the last entry was proposed
	version     uint64       // of the newest configuration
	versions    uint64       // a sum that changes when a region's configuration does
	asleepUntil quota.Micros // see trust
	receipt     uint64       // of the last answer; its high bits are the term, so leaders of other terms use other ones
	// resetsUsed is when keys that have a new name since a reset were last used.
	resetsUsed map[quota.Key]quota.Micros
	// clockReadAt is when Clock was last called, and stood how long it has stood still in total.
	clockReadAt, stood quota.Micros
}

// NewTerm starts a term with Raft's number, at the time 0. The ledger must have all entries of older terms. Every
// session gets a full lifetime from now, because the last leader may have renewed it a moment ago.
// A session that is marked silent was not renewed since the mark, so that time is subtracted.
func NewTerm(number uint64, l *ledger.Ledger, timing quota.Timing) *Term {
	const now = quota.Micros(0) // so a report at a later time is a real one: see demand.unknown
	t := &Term{
		timing: timing, number: number, receipt: number << 40, regions: map[string]*region{},
		schedule: schedule{entries: map[quota.Key]*entry{}}, ticked: now, resetsUsed: map[quota.Key]quota.Micros{},
	}
	t.observe(now, l)
	for _, lr := range l.Regions() {
		if s := lr.Session; s != nil && s.Silent {
			r := t.regions[lr.Name]
			r.until = max(now, r.until-(l.Elapsed()-s.SilentSince))
		}
	}
	l.Accounts(func(a *ledger.Account) bool {
		// Keys with new reports come first. Plan the others within a few seconds.
		e := t.schedule.add(a.Key, now, now+quota.Second+quota.Micros(fairshare.Rank(string(a.Key), "")%4e6))
		for _, h := range a.Holdings() {
			t.regions[h.Region].track(a.Key, h, true)
			if h.Leased {
				e.ensureDemand(h.Region).assume(now, a.Limit().Steady(h.Lease))
			}
		}
		return true
	})
	return t
}

// observe follows changes of regions, sessions and configurations in the ledger. After such a
// change all keys are planned again.
func (t *Term) observe(now quota.Micros, l *ledger.Ledger) {
	var versions uint64
	for _, lr := range l.Regions() {
		versions += 3*lr.Confirmed + 5*lr.Offered
		r := t.regions[lr.Name]
		var id quota.SessionID
		if lr.Session != nil {
			id = lr.Session.ID
		}
		if r == nil {
			r = &region{name: lr.Name, heard: now, storeWorkedAt: now, storeAwayAt: -storeAwayAge, sessionOpenedAt: -storeAwayAge}
			if lr.Confirmed > 0 {
				r.allConnectedAt = now + reconnectTime(t.timing)
			}
			t.regions[lr.Name] = r
			r.startSession(lr.Session, now+lifetime(t.timing))
		} else if id != r.session {
			t.doubtFlights(r)
			r.startSession(lr.Session, now+lifetime(t.timing))
			r.sessionOpenedAt, r.answerStored, r.storeWorkedAt = now, now, now // no share has slept before
			t.schedule.planAllBy(now, l)
		}
		r.expireAgents(now, lifetime(t.timing))
	}
	if len(t.regions) > len(l.Regions()) {
		for name := range t.regions {
			if l.Region(name) == nil {
				delete(t.regions, name)
			}
		}
	}
	if l.Current().Version != t.version || versions != t.versions {
		t.version, t.versions = l.Current().Version, versions
		t.schedule.planAllBy(now, l)
	}
}

// doubtFlights notes that a session ends before the region has confirmed some assignments. Their tokens may have arrived.
func (t *Term) doubtFlights(r *region) {
	for k := range r.flights {
		if e := t.schedule.entries[k]; e != nil {
			if d := e.demand(r.name); d != nil {
				d.doubtful = true
			}
		}
	}
}

// first puts regions with a weight before those without one, which are drained: these get what the others leave,
// because fairshare takes a weight of 0 for 1.
const first = 10_000

// division returns how a key is divided among the regions, nil if there is no limit for it.
func (t *Term) division(now quota.Micros, l *ledger.Ledger, e *entry) *division {
	a, opened := l.Draft(e.key), l.Account(e.key) != nil
	if a == nil {
		return nil
	}
	limit, cur := a.Limit(), l.Current()
	div := &division{account: a, pool: a.Pool(), key: e.key, limit: limit, scale: scaleOf(limit), allocations: make([]*allocation, 0, len(l.Regions()))}
	all := make([]allocation, len(l.Regions()))
	div.turn = fairshare.Rank(string(e.key), strconv.FormatInt(int64(now/turnLength(div.scale)), 10))
	div.exists, div.orphaned, div.fixedWindow, div.level = opened, a.Orphaned(), a.InFixedWindow(), a.Level()
	for i, lr := range l.Regions() {
		r, s := t.regions[lr.Name], &all[i]
		*s = allocation{
			region: lr.Name, rank: fairshare.Rank(string(e.key), lr.Name),
			session: r.session, reachable: r.reachable(now),
			nextShare: quota.Capacity{Rate: quota.Rate{Per: limit.Rate.Per}},
			share:     a.Share(lr.Name), canSleep: a.Sleeps(), neverRefills: a.InFixedWindow(), mustStayAwake: r.staysAwake(now),
		}
		if !div.orphaned {
			s.nextShare = limit.StandingShare(lr.Name, cur.Shares)
			s.weight, _ = limit.WeightOf(lr.Name, cur.Shares)
			s.weight *= first
		}
		if lr.Session != nil {
			s.incarnation = lr.Session.Incarnation
			if d := e.demand(lr.Name); d != nil && d.epoch > lr.Session.Epochs {
				d.epoch = 0 // of an earlier session: the report would seem to be newer than the next lease
			}
		}
		// Leases that would delay an offer wait for it, unless it has to wait for room anyway.
		s.adopting = limit.Window > 0 && (a.Adopting(lr) || a.NeedsOldShare(lr) && !r.noRoom)
		s.holding, s.held = a.Holding(lr.Name)
		s.full = l.Full(lr.Name, !opened) && !a.CountsFor(lr.Name)
		s.mustStayAwake = s.mustStayAwake || s.full
		r.track(e.key, s.holding, s.held)
		div.allocations = append(div.allocations, s)
	}
	return div
}

// setWishes sets what each region needs.
func (t *Term) setWishes(now quota.Micros, div *division, e *entry) {
	if div.fixedWindow {
		t.fixedWindowWishes(now, div, e)
		return
	}
	for _, s := range div.allocations {
		d := e.demand(s.region)
		s.idleFor = now - e.addedAt
		if div.scale.dividesTokens {
			s.countTokens(now, d)
		}
		if d == nil {
			s.level = s.lease().Burst.Floor() // without a report, assume a full bucket
			if div.limit.Window > 0 {
				div.slidingWish(now, s, nil, nil)
			}
			continue
		}
		s.unchangedFor = now - d.confirmedAt
		s.idleFor = min(s.idleFor, now-d.lastRequest)
		s.usedLately = now-d.lastRequest < div.scale.idleAfter
		s.active = s.usedLately && !s.full && (s.held || d.needsMore(now, s.share.Burst))
		s.asks, s.misses, s.denies = d.asks(now), d.misses(now), s.active && d.overload > 0.02
		s.wish = d.wish(now, t.regions[s.region], s.lease(), s.leased(), div.scale)
		if div.scale.dividesTokens {
			s.expectRequests(now, d, d.rate(now, t.regions[s.region], div.scale))
			s.misses = s.misses && s.has < max(s.largestCost, s.waiting)
		}
		s.lostLease = s.leased() && d.lostLease(s.holding.Epoch, s.holding.Lease)
		if div.limit.Window > 0 {
			div.slidingWish(now, s, d, t.regions[s.region])
		}
	}
}
