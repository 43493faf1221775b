package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// If no bucket can pay a charge, the leader approves it from a tally of what is stranded in a region whose store is
// down. This file says what a region holds, and debits its tallies with all that it spends otherwise. tally_sharing.go
// says when a tally serves other regions.

// Tally implements remotecharge.Keys.
func (c chargedKeys) Tally(region string, id quota.ChargeID) remotecharge.Tally {
	r := c.term.regions[region]
	if r == nil {
		return nil
	}
	if found := c.term.openTally(c.now, c.ledger, r, id.Key, id.Cost); found != nil {
		return found
	}
	return nil
}

// openTally returns a region's tally of a key, or nil if it cannot have one.
func (t *Term) openTally(now quota.Micros, l *ledger.Ledger, r *region, k quota.Key, cost quota.Tokens) *tally.Tally {
	a := accountOrOpening(l, k)
	if a == nil || a.Orphaned() {
		return nil
	}
	return t.tallies.Open(now, tally.ID{Region: r.name, Key: k}, t.strandedHolding(now, l, a, r), cost)
}

// tallyEndingLeases begins tallies before a failure of the store ends the region's leases, while the planner knows
// what is left in them. A later tally would start too low for a steady client of a slow bucket or a sliding window.
// A client who has moved needs one too, until the rate of the lease has refilled the bucket of their new region.
func (t *Term) tallyEndingLeases(now quota.Micros, l *ledger.Ledger, r *region) {
	for k, e := range t.schedule.entries {
		a := l.Account(k)
		if a == nil || !holdingOf(a, r.name).Leased || a.InFixedWindow() || t.tallies.IsCrowded() {
			continue
		}
		refillsSlowly := a.Limit().Window > 0 || tally.IsSlow(a.Limit().Rate)
		if !refillsSlowly && !e.isUsedOutside(now, r.name) {
			continue
		}
		if opened := t.openTally(now, l, r, k, 0); opened != nil && refillsSlowly {
			opened.Keep(now)
		}
	}
}

// isUsedOutside reports whether the key has just had requests in any other region.
func (e *entry) isUsedOutside(now quota.Micros, region string) bool {
	for i := range e.demands {
		if d := &e.demands[i]; d.region != region && now-d.lastRequest < askAge {
			return true
		}
	}
	return false
}

// strandedCapacity returns what the ledger keeps from all other regions: this one's lease while that lasts, and then
// its share. A negative pool means that others still use a part of that. A window's rate spreads its tokens evenly.
func (t *Term) strandedCapacity(now quota.Micros, l *ledger.Ledger, a *ledger.Account, r *region) quota.Capacity {
	held := a.Reserved(r.name)
	pool := a.Pool()
	if lr := l.Region(r.name); lr != nil && lr.Session != nil {
		pool = pool.Add(t.strandedShares(now, l, a))
	}
	held.Rate.Tokens = max(0, held.Rate.Tokens+min(0, pool.Rate.Tokens))
	held.Burst = max(0, held.Burst+min(0, pool.Burst))
	window := windowLength(a.Key, a.Limit())
	if window > 0 && r.awayCounters != "" {
		held.Burst += a.Lost(r.awayCounters) // the slots of a lease that has ended stay out of the pool for a window
	}
	if !l.IsSettled(a) { // the lease may be that of a higher limit
		held = held.Min(newestCapacity(l, a).In(held.Rate.Per))
	}
	if window > 0 {
		held.Rate = quota.Rate{Tokens: held.Burst, Per: window}
	}
	return held
}

// strandedShares returns the sum of what the ledger reserves for regions that are down, and have no session. Their
// tallies bear a negative pool first, because it is their shares that others still use. If the tally of a borrower
// bore it too, that part of the limit would be in no tally.
func (t *Term) strandedShares(now quota.Micros, l *ledger.Ledger, a *ledger.Account) (sum quota.Capacity) {
	for _, lr := range l.Regions() {
		if r := t.regions[lr.Name]; r != nil && r.isDown(now) && lr.Session == nil {
			sum = a.Reserved(r.name).Add(sum)
		}
	}
	return sum
}

// strandedHolding returns a region's strandedCapacity, with what is left in it.
func (t *Term) strandedHolding(now quota.Micros, l *ledger.Ledger, a *ledger.Account, r *region) tally.Holding {
	h := tally.Holding{Capacity: t.strandedCapacity(now, l, a, r), Window: windowLength(a.Key, a.Limit())}
	h.IsSliding = a.Limit().Window > 0
	if held := holdingOf(a, r.name); held.Flight != nil {
		h.Arriving = held.Flight.Credit
		h.Epoch = held.Epoch
	}
	if h.Window == 0 {
		h.Left = t.leftInBucket(now, l, a, r, h.Burst)
	} else {
		h.Left = t.leftInWindow(now, a, r, h)
	}
	return h
}

// windowLength returns the length of a key's fixed or sliding window, and 0 for a bucket.
func windowLength(k quota.Key, limit quota.Limit) quota.Micros {
	return max(limit.Window, rules.WindowOf(k).Length())
}

// leftInBucket estimates the tokens in a region's bucket, which has this burst.
func (t *Term) leftInBucket(
	now quota.Micros, l *ledger.Ledger, a *ledger.Account, r *region, burst quota.Tokens,
) quota.Tokens {
	e := t.schedule.entries[a.Key]
	if e == nil {
		return burst
	}
	by := strategyOf(a.Key, a.Limit())
	if l.Region(r.name).Session == nil {
		return e.strandedIn(now, a, r, by)
	}
	p := positionIn(a, r.name)
	return countTokens(now, &p, e.demand(r.name), by.refill).withReturning()
}

// leftInWindow estimates the tokens that a region has not spent of a window. Nothing refills them, so an estimate that
// is too high would exceed the limit.
func (t *Term) leftInWindow(now quota.Micros, a *ledger.Account, r *region, h tally.Holding) quota.Tokens {
	if now-r.heard > h.Window {
		return h.Burst // the store has been unavailable for all of this window
	}
	unspent, isLow := t.tallies.LowLevels.Unspent(now, tally.ID{Region: r.name, Key: a.Key}, h)
	if !isLow {
		unspent = h.Burst
	}
	d := t.schedule.demand(a.Key, r.name)
	isUnknown := d == nil || d.bucket.at == 0 || d.bucket.doubtful
	switch {
	case isUnknown && isLow:
		return unspent
	case isUnknown:
		return h.Burst / 2
	case now-d.lastRequest > h.Window:
		return h.Burst
	}
	p := positionIn(a, r.name)
	return min(unspent, countTokens(now, &p, d, noRefill).withReturning()) // the planner's count errs upwards
}

// noteLowLevel remembers a report of a window that is more than half spent.
func (t *Term) noteLowLevel(now quota.Micros, l *ledger.Ledger, r *region, u quota.Usage, limit quota.Limit) {
	if u.Level >= u.Burst/2 {
		return
	}
	id := tally.ID{Region: r.name, Key: u.Key}
	switch length := windowLength(u.Key, limit); {
	case length == 0:
	case limit.Window == 0 && t.tallies.LowLevels.Has(id) && r.mayLackCredit(now, l, u):
		t.tallies.LowLevels.Debit(id, spentOfHolding(u))
	default:
		t.tallies.LowLevels.Note(now, id, u, length)
	}
}

// mayLackCredit reports whether the level in a report may predate the region's present lease of a fixed window. Epochs
// show that only within one session, and this lease outlasts its session. A report without requests repeats the last
// level that its agent has seen.
func (r *region) mayLackCredit(now quota.Micros, l *ledger.Ledger, u quota.Usage) bool {
	if !hasRequests(u) || r.predatesSession(now, u) {
		return true
	}
	a := l.Account(u.Key)
	if a == nil {
		return false
	}
	held := holdingOf(a, r.name)
	f := r.flights[u.Key]
	isApplied := held.Flight == nil || f != nil && f.applied != nil
	return isApplied && u.Epoch < held.Epoch
}

// takeUsageWithoutStore takes the report of an agent that cannot reach its store. Each key gets its tally now, or a
// client could spend the agents' parts first, and the same tokens from a new tally afterwards.
func (t *Term) takeUsageWithoutStore(now quota.Micros, l *ledger.Ledger, r *region, usage []quota.Usage) {
	for _, u := range usage {
		if spentOfHolding(u) > 0 && !t.tallies.IsCrowded() {
			t.openTally(now, l, r, u.Key, 0)
		}
		if found := t.tallies.Find(tally.ID{Region: r.name, Key: u.Key}); found != nil {
			found.Occupy(now, spentOfHolding(u), quota.MicrosOf(u.Window))
		}
	}
	t.debitUsage(now, l, r, usage)
}

// debitUsage debits a region's tallies with a report. That includes the usage in a store that works, because it may do
// so only for some agents, or for a moment.
func (t *Term) debitUsage(now quota.Micros, l *ledger.Ledger, r *region, usage []quota.Usage) {
	for _, u := range usage {
		t.logSlots(now, l, r, u)
		if found := t.findTally(now, l, r, u.Key); found != nil {
			found.Debit(now, spentOfHolding(u), quota.MicrosOf(u.Window))
		}
	}
}

// debitSync is debitUsage for a sync, which counts once even if it arrives twice. Otherwise a region that spends all
// of its rate would build up a debt that its store does not have, and its tally would not refill in the next outage.
func (t *Term) debitSync(now quota.Micros, l *ledger.Ledger, r *region, req quota.SyncRequest) {
	if a := r.agent(req.Agent); a != nil {
		if a.debitedSeq == req.Seq {
			return
		}
		a.debitedSeq = req.Seq
	}
	t.debitUsage(now, l, r, req.Usage)
}

// spentOfHolding returns the part of a report that the region's store or its agents' parts have paid.
func spentOfHolding(u quota.Usage) quota.Tokens {
	return min(max(0, u.Admitted-u.Undecided-u.PaidElsewhere), quota.MaxTokens)
}

// debitPayment debits a region's tally with a remote charge that its store has paid for another region.
func (t *Term) debitPayment(now quota.Micros, l *ledger.Ledger, r *region, id quota.ChargeID) {
	t.tallies.UsedSlots.Add(now, tally.ID{Region: r.name, Key: id.Key}, id.Cost, 0)
	if found := t.findTally(now, l, r, id.Key); found != nil {
		found.Debit(now, id.Cost, 0)
	}
}

// tallyApplied takes the credit or the surrender of an assignment that a region has applied.
func (t *Term) tallyApplied(now quota.Micros, l *ledger.Ledger, r *region, applied quota.Applied) {
	id := tally.ID{Region: r.name, Key: applied.Key}
	found := t.tallies.Find(id)
	a := l.Account(applied.Key)
	if a == nil || found == nil && !t.tallies.LowLevels.Has(id) {
		return
	}
	h := t.strandedHolding(now, l, a, r)
	surrendered := applied.Surrendered
	if p := positionIn(a, r.name); a.Overdrawn() && p.inFlight() { // nobody gets the tokens that only fill the pool's gap
		surrendered = min(surrendered, max(0, h.Burst-p.arriving().Burst))
	}
	t.tallies.LowLevels.Applied(id, h, surrendered)
	if found != nil {
		found.Applied(now, h, surrendered)
	}
}

// findTally returns a region's tally of a key, sized for its present holding, or nil if it has none.
func (t *Term) findTally(now quota.Micros, l *ledger.Ledger, r *region, k quota.Key) *tally.Tally {
	found := t.tallies.Find(tally.ID{Region: r.name, Key: k})
	if found == nil {
		return nil
	}
	if a := accountOrOpening(l, k); a != nil {
		found.Follow(now, t.strandedHolding(now, l, a, r))
	}
	return found
}
