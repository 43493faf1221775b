package planner

import (
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A client who leaves a region whose store is down leaves their lease behind. So that region's tally also approves the
// charges of other regions, and one of its agents is told of each, to charge the store when it recovers.
//
// That needs the word of this agent. A partitioned region says nothing, and can still spend what it holds.

// storeOutage is what a region's agents have last said of its store. The zero value means that it works.
type storeOutage struct {
	// agent has reported it, and is told of the approvals.
	agent string
	// until is when the report expires. It outlasts the recovery, because the leases take some seconds to follow.
	until quota.Micros
}

// noteOutage takes the report of an agent that has been without the store since some time. It does not count if the
// store has worked for another agent well after that.
func (r *region) noteOutage(now quota.Micros, agent string, since quota.Micros) {
	if r.storeWorkedAt < since+routeAge {
		r.outage = storeOutage{agent: agent, until: now + awayReportAge}
	}
}

// isDown reports whether the region's store is down, or has been a moment ago.
func (r *region) isDown(now quota.Micros) bool { return now < r.outage.until }

// isStillDown reports whether the store has not answered the agent since, so that it cannot pay a charge.
func (r *region) isStillDown(now quota.Micros) bool {
	return r.isDown(now) && r.away[r.outage.agent] != nil
}

// strandedHolders returns an agent of each region whose store is down, if other regions may need what these hold of a key.
// They may if the key is in use there, or if over a third of its limit is. Otherwise its leases move as ever, and a
// limit that a failed region has only its share of costs the leader no charge.
func (t *Term) strandedHolders(now quota.Micros, l *ledger.Ledger, a *ledger.Account) (holders []remotecharge.Sender) {
	if l.Version() < quota.DefaultsVersion { // an agent of 0.12.0 would not charge its store
		return nil
	}
	var isInUse bool
	var rate float64
	var burst quota.Tokens
	for _, lr := range l.Regions() {
		r := t.regions[lr.Name]
		if r == nil || !r.isDown(now) || l.Leaves(lr) {
			continue
		}
		holders = append(holders, remotecharge.Sender{Region: r.name, Agent: r.outage.agent})
		isInUse = isInUse || t.tallies.Find(tally.ID{Region: r.name, Key: a.Key}) != nil
		held := r.strandedCapacity(l, a)
		rate += held.Rate.PerSecond()
		burst += held.Burst
	}
	limit := a.Limit()
	isMuch := burst > limit.Burst/3 || windowLength(a.Key, limit) == 0 && rate > limit.Rate.PerSecond()/3
	if !isInUse && !isMuch || !mayBeApproved(l, a.Key) {
		return nil
	}
	return holders
}

// mayBeApproved reports whether a key's policy lets a tally exceed its limit.
func mayBeApproved(l *ledger.Ledger, k quota.Key) bool {
	_, limit := l.Current().Rules().LimitOf(k)
	return limit != nil && limit.StoreFailure() == rules.OnStoreFailureBounded
}

// adviseTally tells a region if it may need what is stranded elsewhere. The advice lasts until the next request of a
// slow client. It does no harm after the outage, because the result of the next charge replaces it.
func (t *Term) adviseTally(now quota.Micros, l *ledger.Ledger, a *ledger.Account, region string, to *quota.Elsewhere) {
	if to.Advice == quota.AdviseDeny {
		return
	}
	for _, holder := range t.strandedHolders(now, l, a) {
		if holder.Region != region {
			to.Advice = quota.AdviseTally
			to.AdviceFor = max(a.Limit().Rate.Per, awayReportAge).Duration()
		}
	}
}
