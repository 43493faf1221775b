package ledger

import "github.com/quorate/quorate/coordinator/quota"

// This file is frozen: it is kept for older clusters and to replay old logs. Before quota.EnforcementVersion, a rate
// that is removed and added again has the same keys. So its accounts stay until their pools are full, and go on if it
// comes back. Regions begin with full shares all the same, because to them it is a new rule.

// returningSlots returns the slots with which regions begin anew if a sliding window comes back. With them, the pool
// of its unseen keys can be negative for one window.
func (e splitChange) returningSlots() quota.Tokens {
	if !e.hasGenerations && e.was.Orphaned && !e.next.Orphaned && e.next.Limit.Window > 0 {
		return e.next.Sum.Burst
	}
	return 0
}
