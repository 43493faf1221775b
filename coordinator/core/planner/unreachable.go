package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// An unreachable region keeps its standing shares, and the tokens in its leases count as spent. Other regions may then
// deny requests below the limit. They are told how many tokens are stranded, so that they can explain those denials.
// The numbers are informational, and never affect a lease.

// lastLeases records a region's leased tokens at the end of its session, when the ledger discards them.
type lastLeases struct {
	at     quota.Micros
	tokens map[quota.Key]quota.Tokens
}

// noteExpiry takes a region whose session is about to end because it was not renewed.
func (t *Term) noteExpiry(now quota.Micros, l *ledger.Ledger, r *region) {
	isFirstAttempt := r.lastLeases.tokens == nil
	if isFirstAttempt && r.isDown(now) {
		t.repayFromEndingLeases(now, l, r)
	}
	r.lastLeases = t.schedule.leasesOf(now, l, r.name)
	if r.storeAwayAt > r.heard {
		r.awayCounters = l.Region(r.name).Session.Counters() // its clients may have left before any agent has said that
		t.tallyEndingLeases(now, l, r)
	}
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
			last.tokens[k] = countTokens(now, &p, e.demand(region), strategyOf(k, a.Limit()).refill).withReturning()
		}
	}
	return last
}

// strandedIn returns the unspent tokens of a key in a region without a session.
func (e *entry) strandedIn(now quota.Micros, a *ledger.Account, r *region, by strategy) quota.Tokens {
	p := positionIn(a, r.name)
	leasedTokens, wasLeased := r.lastLeases.tokens[e.key]
	since := now - r.lastLeases.at
	switch {
	case !wasLeased:
		return countTokens(now, &p, e.demand(r.name), by.refill).exact
	case seconds(since) >= by.scale.fillTime: // the pool has regained what the lease had
		return p.share.Burst
	}
	return max(leasedTokens, by.refill(p.share, leasedTokens, since))
}

// Elsewhere returns what a region's agents are told about a key's tokens outside that region.
func (t *Term) Elsewhere(now quota.Micros, l *ledger.Ledger, region string, k quota.Key) quota.Elsewhere {
	e := t.schedule.entries[k]
	r := t.regions[region]
	if e == nil || r == nil {
		return quota.Elsewhere{Key: k}
	}
	outside, _ := t.tokensOutside(now, l, e, r)
	return outside
}
