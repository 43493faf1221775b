package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
)

// When a session ends, the slots of its lease of a sliding window return to the pool one window later, and the ledger
// then counts them as free. But the region's tally has approved requests from them meanwhile. So the leader withholds
// these slots from leases and remote charges until the approvals have left the window.
//
// Say a region holds all of 40, and its share is 12. When the other 28 return, the approvals of the last window are 30.
// The share covers 12 of them, so the pool gives only 10 at first.

// withheldSlots returns how much of its level an account's pool must not give away. clock is the ledger's time.
func withheldSlots(now, clock quota.Micros, l *ledger.Ledger, a *ledger.Account, tallies *tally.Table) quota.Tokens {
	if a.Limit().Window == 0 {
		return 0
	}
	var withheld quota.Tokens
	for _, lr := range l.Regions() {
		if found := tallies.Find(tally.ID{Region: lr.Name, Key: a.Key}); found != nil {
			withheld += max(0, found.Occupied(now)-a.Reserved(lr.Name).Burst)
		}
	}
	for _, r := range a.Returns() {
		if r.From != "" && r.At > clock { // the ledger itself still withholds these slots of an ended lease
			withheld -= r.Tokens
		}
	}
	return max(0, min(withheld, a.Level(clock)))
}

// logSlots adds a report to the log of a sliding window's used slots. It begins that log when the key gets busy.
func (t *Term) logSlots(now quota.Micros, l *ledger.Ledger, r *region, u quota.Usage) {
	id := tally.ID{Region: r.name, Key: u.Key}
	var inUse quota.Tokens
	if hasRequests(u) && u.Burst > 0 { // other reports repeat an old level, or have not seen the store
		inUse = u.Burst - u.Level
	}
	if t.tallies.UsedSlots.Add(now, id, spentOfHolding(u), inUse) || inUse == 0 || !tally.IsBusy(u) {
		return
	}
	limit := limitOf(l, u.Key)
	if limit.Window == 0 {
		return
	}
	if a := l.Account(u.Key); a != nil && u.Level <= 0 { // a lease that has shrunk can have more in use than its burst
		inUse = max(inUse, a.Reserved(r.name).Burst)
	}
	if found := t.tallies.Find(id); found != nil { // the store may not be charged with these yet
		inUse += found.Occupied(now)
	}
	t.tallies.UsedSlots.Begin(now, id, limit.Window, inUse)
}
