package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/quota"
)

// This file has what the planner knows of a key with remote charges: its traffic, and which buckets can pay.

// chargedKeys implements remotecharge.Keys for one moment.
type chargedKeys struct {
	term   *Term
	ledger *ledger.Ledger
	now    quota.Micros
}

// reserveAge is how long the reserve that a region has named is believed.
const reserveAge = 2 * quota.Second

func (c chargedKeys) View(k quota.Key) remotecharge.View {
	t, l, now := c.term, c.ledger, c.now
	e := t.schedule.entries[k]
	a := accountOrOpening(l, k)
	if e == nil || a == nil || a.Orphaned() {
		return remotecharge.View{Mode: remotecharge.LeasesOnly}
	}
	v := remotecharge.View{Limit: *a.Capacity(), Mode: e.traffic.Mode(now), Moving: e.index < 0}
	v.Rationed = e.traffic.Rationed(now)
	v.Stranded = t.strandedHolders(now, l, a)
	if !isAtEase(l, a) {
		v.Mode = remotecharge.LeasesOnly
	}
	isSettled := l.IsSettled(a)
	if !isSettled {
		v.Limit = newestCapacity(l, a)
	}
	if (isSettled || l.PaysDuringEdit(a)) && t.sharesOutsleepPayment(now, l) {
		clock := t.ledgerClock(now, l)
		level := a.Level(clock) - withheldSlots(now, clock, l, a, &t.tallies)
		v.Buckets = append(v.Buckets, remotecharge.Bucket{Region: remotecharge.Pool, Capacity: a.Pool(), Level: level})
	}
	for _, lr := range l.Regions() {
		r := t.regions[lr.Name]
		if r == nil || !r.reachable(now) {
			continue
		}
		p := positionIn(a, r.name)
		v.Moving = v.Moving || p.inFlight()
		hasLimit := isSettled || lr.Confirmed == l.Current().Version
		if b := bucketOf(now, a.Limit(), r, &p, e.demand(r.name)); b.Burst > 0 && hasLimit && !r.lacksAgents(now) {
			v.Buckets = append(v.Buckets, b)
		}
	}
	return v
}

// newestCapacity returns a key's limit by the newest rules. Its account has a higher one while a lowered limit is
// rolled out.
func newestCapacity(l *ledger.Ledger, a *ledger.Account) quota.Capacity {
	if _, limit := l.Current().Rules().LimitOf(a.Key); limit != nil {
		return limit.Capacity
	}
	return *a.Capacity()
}

// bucketOf estimates a region's bucket. d may be nil.
func bucketOf(now quota.Micros, limit quota.Limit, r *region, p *position, d *demand) remotecharge.Bucket {
	b := remotecharge.Bucket{Region: r.name, Session: r.session, Capacity: p.lease()}
	refillSteadily := func(lease quota.Capacity, level quota.Tokens, elapsed quota.Micros) quota.Tokens {
		lease.Rate = limit.Steady(lease) // the slots of a sliding window probably become free one by one
		return refillByLease(lease, level, elapsed)
	}
	b.Level = countTokens(now, p, d, refillSteadily).exact
	if p.inFlight() {
		b.Capacity = p.arriving()
		b.Credited = p.holding.Flight.Credit > 0
	}
	if d != nil && now < d.reserveUntil {
		b.Reserve = d.reserve
	}
	return b
}

func (c chargedKeys) MoveLeases(k quota.Key) {
	if e := c.term.schedule.entries[k]; e != nil && e.traffic != nil {
		e.traffic.MoveLeases(c.now)
		c.term.schedule.reported(e, c.now)
	}
}

// isAtEase reports whether an edit has left nothing to do for an account. Only leases can collect what regions owe
// after a lower limit, or make room for the tokens of a higher one.
func isAtEase(l *ledger.Ledger, a *ledger.Account) bool {
	return l.IsSettled(a) && l.Overflow(a) < quota.Token
}

// sharesOutsleepPayment reports whether all sleeping shares, which the pools hold, sleep until a payment that is made
// now has expired. The factor covers the drift of clocks.
func (t *Term) sharesOutsleepPayment(now quota.Micros, l *ledger.Ledger) bool {
	return t.sleep.trust(now, l) > now+2*quota.MicrosOf(quota.PaymentLife)
}

// ledgerClock returns the ledger's clock for an entry that is proposed now.
func (t *Term) ledgerClock(now quota.Micros, l *ledger.Ledger) quota.Micros {
	return l.ClockAt(t.number, t.Clock(now, l))
}

// accountOrOpening returns a key's account, or the one that it would get. It is nil if no rule counts the key.
func accountOrOpening(l *ledger.Ledger, k quota.Key) *ledger.Account {
	if a := l.Account(k); a != nil {
		return a
	}
	return l.Opening(k)
}

// observeBucket takes what a region says of its bucket in a charge or a result.
func (e *entry) observeBucket(now quota.Micros, l *ledger.Ledger, region string, b quota.BucketState) {
	a := l.Account(e.key)
	if overtakesRecall(a, region, b) {
		return
	}
	d := e.ensureDemand(region)
	d.reserve = b.Reserve
	d.reserveUntil = now + reserveAge
	d.bucket.observeState(now, b, holdingOf(a, region).Epoch)
}

// overtakesRecall reports whether a region's bucket has shrunk by a recall that is not confirmed yet. Only the level
// from before it has the tokens that are on their way back, which the new one would hide. a may be nil.
func overtakesRecall(a *ledger.Account, region string, b quota.BucketState) bool {
	if a == nil {
		return false
	}
	p := positionIn(a, region)
	return p.inFlight() && b.Epoch == p.holding.Epoch && b.Burst < p.lease().Burst
}

// ensureTraffic returns the key's traffic. It starts over when the limit has changed.
func (e *entry) ensureTraffic(limit quota.Limit) *remotecharge.Traffic {
	if e.traffic == nil || e.traffic.Limit() != limit.Capacity {
		e.traffic = remotecharge.NewTraffic(limit.Capacity, scaleOf(limit).idleAfter)
	}
	return e.traffic
}

// observeTraffic takes a report, and returns whether the key's mode has changed. A key is classified from the first
// time that a region lacks tokens for a caller who can wait.
func (e *entry) observeTraffic(now quota.Micros, l *ledger.Ledger, region string, u quota.Usage) (changed bool) {
	isShort := u.Patient && (u.Denied > 0 || u.Refused > 0)
	if e.traffic == nil && !isShort || !hasRequests(u) {
		return false
	}
	a := accountOrOpening(l, e.key)
	if a == nil || !takesRemoteCharges(e.key, a.Limit()) {
		return false
	}
	report := remotecharge.Report{Region: region, Usage: u, Share: a.Share(region)}
	report.Weight, _ = a.Limit().WeightOf(region, l.Current().Shares)
	report.LargestBucket = report.Share.Burst
	if u.Largest > report.Share.Burst {
		report.LargestBucket = largestBucket(l, a)
	}
	before := e.traffic.Mode(now)
	e.ensureTraffic(a.Limit()).Observe(now, report)
	return e.traffic.Mode(now) != before
}

// largestBucket returns the largest burst that a region or the pool has without leases.
func largestBucket(l *ledger.Ledger, a *ledger.Account) (largest quota.Tokens) {
	pool := a.Capacity().Burst
	for _, lr := range l.Regions() {
		share := a.Share(lr.Name).Burst
		pool -= share
		largest = max(largest, share)
	}
	return max(largest, pool)
}

// advise adds the advice for a region to what it is told of a key.
func (e *entry) advise(now quota.Micros, l *ledger.Ledger, a *ledger.Account, region string, to *quota.Elsewhere) {
	advice, duration := quota.AdviseLease, quota.Second
	if isAtEase(l, a) {
		advice, duration = e.traffic.Advice(now, region, to.Tokens)
	}
	to.Advice = advice
	to.AdviceFor = duration.Duration()
}
