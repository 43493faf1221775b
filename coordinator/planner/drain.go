package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A drained region is about to stop, and its unspent tokens would be lost then. It still gets leases for the requests
// that reach it, but it is idle after restAge, and returns all tokens of the key.

// hasWeight reports whether a region has a weight in the newest share table, so that it is not drained.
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

// Unspent returns of how many keys a region's leases may have unspent tokens, by the ID of their rule.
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

// mayAdmit reports whether a lease lets its region admit anything. That of a sliding window also has the slots in use,
// which cannot be recalled. d may be nil.
func (p *position) mayAdmit(d *demand) bool {
	if !p.canSleep && d != nil && d.bucket.confirmedEpoch == p.holding.Epoch {
		return d.slots.limit > 0
	}
	return p.reserved().Burst > 0
}
