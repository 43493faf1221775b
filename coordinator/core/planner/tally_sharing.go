package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A client who leaves a region whose store is down leaves their lease behind. So that region's tally also approves the
// charges of other regions, and one of its agents is told of each, to charge the store when it recovers.
//
// That needs the word of this agent. A partitioned region says nothing, and can still spend what it holds.

// storeOutage is what a region's agents have last said of its store. The zero value means that it works.
type storeOutage struct {
	// agent has reported it last, and is told of the approvals.
	agent      string
	reportedAt quota.Micros
}

// noteOutage takes the sync of an agent that cannot reach the store. It does not count if the store has answered
// another agent well after this one has lost it.
func (r *region) noteOutage(now quota.Micros, req quota.SyncRequest) {
	a := r.away[req.Agent]
	switch {
	case req.Leaving && req.Agent == r.outage.agent:
		r.outage = storeOutage{}
	case a == nil, r.storeReadAt > a.since+routeAge:
	case req.Config == 0: // it has no rules, so it cannot charge the store
	default:
		r.outage = storeOutage{agent: req.Agent, reportedAt: now}
	}
}

// isDown reports whether the region's store is down, or has been a moment ago. Its leases take that long to follow.
func (r *region) isDown(now quota.Micros) bool {
	return r.outage.agent != "" && now-r.outage.reportedAt < awayReportAge
}

// lacksAgents reports whether the region is down, and some agent has not found the store again. Until all have, the
// store may lack charges, and pays for no other region.
func (r *region) lacksAgents(now quota.Micros) bool { return r.isDown(now) && len(r.away) > 0 }

// awaitsApprovals reports whether the assignment of a window must wait, because an agent may not have charged the store
// with its approvals yet. Another agent would return these tokens to the pool, and nothing refills a window to repay
// them.
func (t *Term) awaitsApprovals(now quota.Micros, l *ledger.Ledger, r *region, k quota.Key) bool {
	if !r.lacksAgents(now) || t.tallies.Find(tally.ID{Region: r.name, Key: k}) == nil {
		return false
	}
	return windowLength(k, limitOf(l, k)) > quota.TallyBurstTime
}

// repayFromEndingLeases pays the debts of other regions' tallies with the tokens that a region loses with its session.
// A lender's agents admit their initial burst although the share is lent, so its tally has a debt and no refill. A
// recall would repay that by a credit, but a borrower whose store is down answers none.
func (t *Term) repayFromEndingLeases(now quota.Micros, l *ledger.Ledger, r *region) {
	for k, e := range t.schedule.entries {
		a := l.Account(k)
		if a == nil || !holdingOf(a, r.name).Leased || windowLength(k, a.Limit()) > 0 {
			continue
		}
		// Refill and credit since the last sync do not count, because the region's own tally may have used them.
		p := positionIn(a, r.name)
		left := countTokens(r.heard, &p, e.demand(r.name), strategyOf(k, a.Limit()).refill).reported
		lost := max(0, quota.Whole(uint64(left))-p.share.Burst)
		for _, lr := range l.Regions() {
			if found := t.tallies.Find(tally.ID{Region: lr.Name, Key: k}); found != nil && lr.Name != r.name {
				lost = found.Repay(now, lost)
			}
		}
	}
}

// strandedHolders returns an agent of each of a key's strandedRegions whose tally may approve the charges of others.
func (t *Term) strandedHolders(now quota.Micros, l *ledger.Ledger, a *ledger.Account) (holders []remotecharge.Sender) {
	for _, r := range t.strandedRegions(now, l, a) {
		found := t.tallies.Find(tally.ID{Region: r.name, Key: a.Key})
		if found != nil && found.HasReturnedSince(r.outage.reportedAt) {
			continue
		}
		holders = append(holders, remotecharge.Sender{Region: r.name, Agent: r.outage.agent})
	}
	return holders
}

// strandedRegions returns the regions whose store is down, if other regions may need what these hold of a key. They
// may if the key is in use there, or if over a third of its limit is held there or otherwise beyond the reach of
// leases. If not, the rest serves a client at half of the limit, and the key's leases move as ever. So most keys cost
// the leader no further charge.
func (t *Term) strandedRegions(now quota.Micros, l *ledger.Ledger, a *ledger.Account) (down []*region) {
	var isInUse bool
	var rate float64
	var burst quota.Tokens
	for _, lr := range l.Regions() {
		r := t.regions[lr.Name]
		if r == nil || !r.isDown(now) || l.Leaves(lr) {
			continue
		}
		down = append(down, r)
		isInUse = isInUse || t.tallies.Find(tally.ID{Region: r.name, Key: a.Key}) != nil
		held := t.strandedCapacity(now, l, a, r)
		rate += held.Rate.PerSecond()
		burst += held.Burst
	}
	if len(down) == 0 {
		return nil
	}
	limit := a.Limit()
	if limit.Window > 0 {
		burst = max(burst, limit.Burst-t.leasableSlots(now, l, a))
	}
	isMuch := burst > limit.Burst/3 || windowLength(a.Key, limit) == 0 && rate > limit.Rate.PerSecond()/3
	if !isInUse && !isMuch || !mayBeApproved(l, a.Key) {
		return nil
	}
	return down
}

// leasableSlots returns how many slots of a sliding window leases can move, now or as they expire in a region. That
// leaves out the slots that the pool waits for, and all standing shares: no other region can lease one, and its own
// region counts its growth as used for a window.
func (t *Term) leasableSlots(now quota.Micros, l *ledger.Ledger, a *ledger.Account) quota.Tokens {
	sum := a.Level(t.ledgerClock(now, l))
	for _, lr := range l.Regions() {
		if r := t.regions[lr.Name]; r != nil && !r.isDown(now) {
			sum += a.Reserved(r.name).Burst - a.Share(r.name).Burst
		}
	}
	return sum
}

// mayBeApproved reports whether a key's policy lets a tally exceed its limit.
func mayBeApproved(l *ledger.Ledger, k quota.Key) bool {
	_, limit := l.Current().Rules().LimitOf(k)
	return limit != nil && limit.StoreFailure() == rules.OnStoreFailureBounded
}

// adviseTally tells a region if it may need what is stranded elsewhere. The advice lasts until the next request of a
// slow client. It does no harm after the outage, because the result of the next charge replaces it. It also
// stands while a tally approves nothing, because a store that flaps fails again sooner than new advice could arrive.
func (t *Term) adviseTally(now quota.Micros, l *ledger.Ledger, a *ledger.Account, region string, to *quota.Elsewhere) {
	if to.Advice == quota.AdviseDeny {
		return
	}
	for _, down := range t.strandedRegions(now, l, a) {
		if down.name != region {
			to.Advice = quota.AdviseTally
			to.AdviceFor = max(a.Limit().Rate.Per, awayReportAge).Duration()
		}
	}
}
