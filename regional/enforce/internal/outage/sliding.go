package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Sliding windows without the store. Only the store knows which slots are in use. So for one window
// the whole share counts as in use, and an agent admits nothing. After that, all slots from before
// the outage are free, and every agent admits at most its part of the share in any window. So the
// region's share is never used twice.

// slidingBalance is balance for a sliding window.
func (b Buckets) slidingBalance(a *bucket.Ask, burst quota.Tokens) bucket.Balance {
	length := a.Standing.Rate.Per
	var log bucket.Log
	d := b.outage.debts[a.Key]
	if d != nil {
		log = d.log
	}
	balance := log.Balance(b.Now, length, burst, a.Cost)
	if burst == 0 {
		balance.Holding = bucket.OnNothing
	}
	if d == nil && !b.outage.Down() {
		balance.Level = 0 // the store knows the free slots, and answers
	}
	if left := quota.MicrosOf(b.Since) + length - b.Now; left > 0 {
		balance.Level = min(balance.Level, 0)
		balance.Wait = max(balance.Wait, left)
		balance.Reset = max(balance.Reset, left)
	}
	return balance
}
