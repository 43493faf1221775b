package bookcheck

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A hold counts against the limit like a charge, but outlasts its period, and expires. So the reference limiters never
// see it. The workload of this package settles no reservation.

// expireHolds takes the holds that are due out of Bound, in the shards where a command lets them expire.
func (c *Checker) expireHolds(shards usage.Set) {
	for k, h := range c.keys {
		for i := 0; shards.Has(usage.ShardOf(k)) && i < len(h.charges); i++ {
			if ch := h.charges[i]; ch.mayHaveExpired(c.now) {
				ch.checked = 0
			}
		}
	}
}

func (ch *charge) mayHaveExpired(now quota.Micros) bool { return ch.until != 0 && ch.until <= now }

// heldAfter returns the booked holds that cannot have expired by some time.
func (a *account) heldAfter(now quota.Micros) (sum quota.Tokens) {
	for _, e := range a.holds {
		if e.Until > now {
			sum += e.Net
		}
	}
	return max(0, sum)
}
