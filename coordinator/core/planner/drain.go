package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A drained region is about to stop, which would lose its unspent tokens. It still gets leases for requests that reach
// it, but becomes idle after restAge and then returns all of the key's tokens.

// hasWeight reports whether a region has a positive weight in the latest share table, that is, it is not drained.
func hasWeight(l *ledger.Ledger, region string) bool {
	return slices.ContainsFunc(l.Current().Shares, func(s quota.Share) bool { return s.Region == region && s.Weight > 0 })
}

// isEvacuated reports whether the region is drained, and has no more requests for the key.
func (a *allocation) isEvacuated() bool { return a.drained && !a.active() }

// drainDue returns when the next drained region becomes idle.
func (div *division) drainDue() quota.Micros {
	due := never
	for _, a := range div.allocations {
		if a.drained && a.active() {
			due = min(due, a.demand.lastRequest+restAge)
		}
	}
	return due
}

// Unspent counts, by rule ID, the keys for which a region's leases may hold unspent tokens.
func (t *Term) Unspent(l *ledger.Ledger, region string) map[string]int64 {
	keys := map[string]int64{}
	l.Accounts(func(a *ledger.Account) bool {
		p := positionIn(a, region)
		if p.held && !a.Orphaned() && p.mayAdmit(t.schedule.demand(a.Key, region)) {
			keys[a.Rule()]++
		}
		return true
	})
	return keys
}

// mayAdmit reports whether a lease lets its region admit anything. A sliding window lease also covers the slots in use,
// which cannot be recalled. d may be nil.
func (p *position) mayAdmit(d *demand) bool {
	if !p.canSleep && d != nil && d.bucket.confirmedEpoch == p.holding.Epoch {
		return d.slots.limit > 0
	}
	return p.reserved().Burst > 0
}
