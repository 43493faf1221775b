package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Clients see how many tokens remain of the whole limit, and when to come back if there are none. A
// region knows only its own part, and assumes that the rest is unused. If this is wrong, the answer to
// its report has the right numbers. Requests wait for tokens only if these say that there are some.

// maxReported bounds the keys of one answer.
const maxReported = 10_000

// noteReported notes that the agent has reported a key, so that its next answer includes the key. a may be nil.
func (a *agent) noteReported(k quota.Key) {
	if a != nil && len(a.reported) < maxReported {
		a.reported = append(a.reported, k)
	}
}

// elsewhere returns the tokens outside of the region, for each key that the agent has reported
// since its last answer. Keys that other regions hardly use are left out.
func (t *Term) elsewhere(now quota.Micros, l *ledger.Ledger, r *region, agent string) (all []quota.Elsewhere) {
	a := r.agent(agent)
	if a == nil {
		return nil
	}
	slices.Sort(a.reported)
	room := quota.NewRoom(maxReported)
	for _, k := range slices.Compact(a.reported) {
		if !room.Take(k) {
			break
		}
		if e := t.schedule.entries[k]; e != nil {
			if outside, isNews := t.tokensOutside(now, l, e, r); isNews {
				all = append(all, outside)
			}
		}
	}
	a.reported, a.waits = a.reported[:0], false
	return all
}

// pushElsewhere lets Push tell the agents that had too few tokens of a key when there are more: their
// requests may still wait for a lease.
func (e *entry) pushElsewhere(now quota.Micros, regions regions) {
	for i := range e.demands {
		d := &e.demands[i]
		r := regions[d.region]
		if r == nil || !d.emptied || now-d.lastRequest >= quota.Second {
			continue
		}
		if a := r.agent(d.agent); a != nil {
			a.noteReported(e.key)
			a.waits = true
		}
	}
}

// tokensOutside returns the tokens of a key that this region could still get from the pool and from
// other regions. isNews is false if the region can assume that: all are in reach, and less than 5 % of the limit or
// half a token is missing from them.
func (t *Term) tokensOutside(
	now quota.Micros, l *ledger.Ledger, e *entry, r *region,
) (outside quota.Elsewhere, isNews bool) {
	outside = quota.Elsewhere{Key: e.key, NextFree: e.nextFree(now, l).Duration()}
	a := accountOrOpening(l, e.key)
	if a == nil {
		return outside, outside.NextFree > 0
	}
	clock := l.Clock()
	isCharged := e.traffic.LastCharge() > 0
	if isCharged { // the last entry may be a second old, and a remote charge would bring a new one
		clock = t.ledgerClock(now, l)
	}
	have, most := a.Level(clock)+l.Overflow(a), a.Limit().Burst
	reachable := have
	by := strategyOf(e.key, a.Limit())
	for _, lr := range l.Regions() {
		p := positionIn(a, lr.Name)
		if lr.Name == r.name {
			most -= p.reserved().Burst
			outside.Arriving, outside.Epoch = p.creditInFlight()
			continue
		}
		other := t.regions[lr.Name]
		if other == nil {
			continue // it has just been added
		}
		if lr.Session == nil {
			outside.Unreachable += e.strandedIn(now, a, other, by)
			continue // it gives nothing
		}
		count := countTokens(now, &p, e.demand(lr.Name), by.refill)
		back := quota.Whole(uint64(count.returning()))
		if f := other.flights[e.key]; p.inFlight() && f != nil && f.applied != nil {
			back = max(back, f.applied.Surrendered) // the pool has them when this is confirmed
		}
		has := count.exact + back
		if !p.canSleep { // no other region can get its share
			has, most = max(0, has-p.share.Burst), most-p.share.Burst
		}
		have += has
		if other.reachable(now) && !lr.Session.Silent {
			reachable += has
		} else {
			outside.Unreachable += has
		}
	}
	outside.Tokens = max(0, have)
	if outside.Unreachable > 0 {
		outside.Unreachable = min(outside.Unreachable, a.Limit().Burst)
		outside.Reachable = max(0, reachable)
	}
	if e.traffic != nil {
		e.advise(now, l, a, r.name, &outside)
	}
	t.adviseTally(now, l, a, r.name, &outside)
	if isCharged || outside.Advice != quota.NoAdvice {
		return outside, true
	}
	isUsed := most-have >= max(quota.Token/2, a.Limit().Burst/20)
	return outside, isUsed || outside.NextFree > 0 || outside.Unreachable > 0
}
