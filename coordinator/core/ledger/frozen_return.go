package ledger

import "github.com/quorate/quorate/coordinator/quota"

// This file is frozen: it is kept for older clusters and to replay old logs. Before quota.EnforcementVersion, a rate
// limit that is removed and added again has the same keys. So its accounts stay until their pools are full, and are
// used again if it comes back. Regions start with full shares all the same, because to them it is a new rule.
//
// That has four faults. A fix would change the meaning of old log entries, so only the upgrade removes them. All need a
// rate limit that comes back before its old accounts are gone:
//
//   - Its new shares are set aside at once, beside its old leases. A pool can be negative without a lowered limit (I1).
//   - If the weights have changed too, such a share can hide an old lease from Account.Overdrawn. Then a region whose
//     share is lent gets a session, and that share is in use twice.
//   - A fixed window that also gets other numbers admits its standing shares once more.
//   - The pool of a sliding window's unseen keys can owe slots for one window (I3). That admits too little.

// expectReturn prepares the account of a window for pool.adopt. If its rule is removed or comes back, the regions will
// start with full shares, so the pool must not keep those tokens too.
func expectReturn(a *Account, e splitChange) {
	switch a.split.algorithm {
	case slidingPool{}:
		doubtOrphan(a, e)
	case fixedPool{}:
		before := min(a.Whole, a.whole())
		doubtOrphan(a, e) // then the shares count as full, and the pool loses what they gain
		lost := max(0, before-a.whole())
		a.Whole -= lost
		a.level -= lost
	}
}

// returningSlots returns the slots with which regions begin anew if a sliding window comes back.
func (e splitChange) returningSlots() quota.Tokens {
	if !hasGenerations(e.version) && e.was.Orphaned && !e.next.Orphaned && e.next.Limit.Window > 0 {
		return e.next.Sum.Burst
	}
	return 0
}
