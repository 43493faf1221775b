package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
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
func (b *schedule) elsewhere(now quota.Micros, l *ledger.Ledger, regions regions, r *region, agent string) (all []quota.Elsewhere) {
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
		if e := b.entries[k]; e != nil {
			have, used := e.tokensOutside(now, l, regions, r)
			if next := e.nextFree(now, l); used || next > 0 {
				all = append(all, quota.Elsewhere{Key: k, Tokens: max(0, have), NextFree: next.Duration()})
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
// other regions. used reports whether at least 5 % of the limit and half a token is missing from them.
func (e *entry) tokensOutside(now quota.Micros, l *ledger.Ledger, regions regions, r *region) (have quota.Tokens, used bool) {
	a := l.Account(e.key)
	if a == nil {
		a = l.Opening(e.key)
	}
	if a == nil {
		return 0, false
	}
	have, most := a.Level(l.Clock())+l.Overflow(a), a.Limit().Burst
	refill := strategyOf(e.key, a.Limit()).refill
	for _, lr := range l.Regions() {
		p := positionIn(a, lr.Name)
		if lr.Name == r.name {
			most -= p.reserved().Burst
			continue
		}
		if lr.Session == nil {
			continue // it gives nothing
		}
		count := countTokens(now, &p, e.demand(lr.Name), refill)
		back := quota.Whole(uint64(count.returning()))
		if near := regions[lr.Name]; near != nil && p.inFlight() {
			if f := near.flights[e.key]; f != nil && f.applied != nil {
				back = max(back, f.applied.Surrendered) // the pool has them when this is confirmed
			}
		}
		has := count.exact + back
		if !p.canSleep { // no other region can get its share
			has, most = max(0, has-p.share.Burst), most-p.share.Burst
		}
		have += has
	}
	return have, most-have >= max(quota.Token/2, a.Limit().Burst/20)
}
