package planner

import (
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A region that does not answer keeps its standing shares, and the tokens of its leases count as spent. Other regions
// then deny requests although the limit is not used up. They hear how many tokens these are, so that they can say why.
// No lease depends on these numbers.

// lastLeases is what a region had when its session ended. The ledger forgets that with the leases.
type lastLeases struct {
	at     quota.Micros
	tokens map[quota.Key]quota.Tokens
}

// leasesOf returns the unspent tokens of all leases of a region.
func (b *schedule) leasesOf(now quota.Micros, l *ledger.Ledger, region string) lastLeases {
	last := lastLeases{at: now, tokens: map[quota.Key]quota.Tokens{}}
	for k, e := range b.entries {
		a := l.Account(k)
		if a == nil {
			continue
		}
		if p := positionIn(a, region); p.held {
			count := countTokens(now, &p, e.demand(region), strategyOf(k, a.Limit()).refill)
			last.tokens[k] = count.exact + quota.Whole(uint64(count.returning()))
		}
	}
	return last
}

// strandedIn returns the unspent tokens of a key in a region without a session.
func (e *entry) strandedIn(now quota.Micros, a *ledger.Account, r *region, by strategy) quota.Tokens {
	p := positionIn(a, r.name)
	had, wasLeased := r.lastLeases.tokens[e.key]
	since := now - r.lastLeases.at
	switch {
	case !wasLeased:
		return countTokens(now, &p, e.demand(r.name), by.refill).exact
	case seconds(since) >= by.scale.fillTime: // the pool has regained what the lease had
		return p.share.Burst
	}
	return max(had, by.refill(p.share, had, since))
}

// Elsewhere returns what the agents of a region hear about the tokens of a key outside of it.
func (t *Term) Elsewhere(now quota.Micros, l *ledger.Ledger, region string, k quota.Key) quota.Elsewhere {
	e := t.schedule.entries[k]
	r := t.regions[region]
	if e == nil || r == nil {
		return quota.Elsewhere{Key: k}
	}
	outside, _ := e.tokensOutside(now, l, t.regions, r)
	return outside
}
