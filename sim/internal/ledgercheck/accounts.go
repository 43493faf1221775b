package ledgercheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// IsNegative reports whether a pool's rate or burst is overdrawn.
func IsNegative(pool quota.Capacity) bool { return pool.Burst < 0 || pool.Rate.Tokens < 0 }

// confirmedHolding returns the capacity that a region may be using, ignoring any assignment in flight.
func confirmedHolding(acct *ledger.Account, region string) quota.Capacity {
	h, _ := acct.Holding(region)
	switch {
	case !h.Leased:
		return acct.Share(region)
	case acct.Sleeps():
		return h.Lease
	}
	return h.Lease.Max(acct.Share(region))
}

// maxHolding returns the capacity that a region may be using, including any assignment in flight.
func maxHolding(acct *ledger.Account, region string) quota.Capacity {
	most := confirmedHolding(acct, region)
	h, _ := acct.Holding(region)
	if h.Flight == nil {
		return most
	}
	share := acct.Share(region)
	most = most.Max(h.Flight.Lease)
	if h.Flight.Release {
		most = most.Max(share)
	}
	if !h.Leased { // the credit may arrive in a full share
		most.Burst = max(most.Burst, share.Burst+h.Flight.Credit)
	}
	return most
}

// poolOf computes an account's pool from its parts.
func (c *Checker) poolOf(acct *ledger.Account) quota.Capacity {
	pool := acct.Limit().Capacity
	for _, r := range c.ledger.Regions() {
		pool = pool.Sub(maxHolding(acct, r.Name))
	}
	return pool
}

// checkAccount checks I1, I3 and I5. An orphaned account has no rule, so it admits nothing.
func (c *Checker) checkAccount(acct *ledger.Account) {
	if acct == nil || acct.Orphaned() {
		return
	}
	for _, r := range c.ledger.Regions() {
		if isUnpaced(acct) && !c.counts(r.Confirmed, acct.Key) {
			c.joined[holder{acct.Key, r.Name}] = true
		}
		if h, _ := acct.Holding(r.Name); h.Flight != nil && r.Session == nil {
			c.Violate("I5", acct.Key, "%s has an assignment of %s in flight and no session", r.Name, acct.Key)
		}
	}
	pool := c.poolOf(acct)
	if IsNegative(pool) && !c.explains(acct, pool) {
		c.Violate("I1", acct.Key, "the regions hold more of %s than there is: the pool is %v", acct.Key, pool)
	}
	level := acct.Level(c.ledger.Clock())
	if level < min(0, pool.Burst-acct.Limit().Burst) || level > max(0, pool.Burst) {
		c.Violate("I3", acct.Key, "the pool of %s holds %v tokens, its burst is %v", acct.Key, level, pool.Burst)
	}
}

// explains reports whether tolerances cover the whole deficit of a negative pool.
func (c *Checker) explains(acct *ledger.Account, pool quota.Capacity) bool {
	pool.Rate.Tokens += c.roundedUp(acct)
	if !IsNegative(pool) {
		return true
	}
	for _, cause := range []struct {
		why    *tolerance.Tolerance
		amount func(*ledger.Account) quota.Capacity
	}{
		{tolerance.Overdrawn, c.Lowered}, {tolerance.Woken, c.wokenShares}, {tolerance.GrownShare, c.shareGrowth},
	} {
		if amount := cause.amount(acct); !amount.IsZero() {
			c.Log.Apply(cause.why, acct.Key)
			pool = pool.Add(amount)
		}
		if !IsNegative(pool) {
			return true
		}
	}
	return false
}

// roundedUp bounds an account's rounding error. A change of unit rounds each region's holding up to a micro-token, and
// the next change can turn one micro-token per second into 60 per minute.
func (c *Checker) roundedUp(acct *ledger.Account) (most quota.Tokens) {
	per := acct.Limit().Rate.Per
	for _, config := range c.configs {
		if _, l := config.Rules().LimitOf(acct.Key); l != nil && l.Rate.Per != per {
			each := quota.Tokens(max(1, per/l.Rate.Per))
			most = max(most, each*quota.Tokens(len(c.ledger.Regions())))
		}
	}
	return most
}

// wokenShares sums the shares of the regions without a session. Other regions may still be borrowing them, and must
// return them before the owner gets a session.
func (c *Checker) wokenShares(acct *ledger.Account) (sum quota.Capacity) {
	sum.Rate.Per = acct.Limit().Rate.Per
	for _, r := range c.ledger.Regions() {
		if r.Session == nil && acct.Sleeps() && !acct.InFixedWindow() {
			sum = sum.Add(acct.Share(r.Name))
		}
	}
	return sum
}

// isUnpaced reports whether shares grow without waiting for free capacity, as in fixed windows and in sliding windows
// of an hour or more. The added capacity comes without tokens, which the Tokens check verifies.
func isUnpaced(acct *ledger.Account) bool {
	return acct.InFixedWindow() || acct.Limit().Window >= 3600*quota.Second
}

// counts reports whether the configuration with some version has a limit for a key.
func (c *Checker) counts(version uint64, k quota.Key) bool {
	i := slices.IndexFunc(c.configs, func(config *ledger.Config) bool { return config.Version == version })
	if i < 0 {
		return false
	}
	_, l := c.configs[i].Rules().LimitOf(k)
	return l != nil
}

// shareGrowth returns how much edits have raised the shares of an unpaced account. A grown share can persist as a
// lease.
func (c *Checker) shareGrowth(acct *ledger.Account) (sum quota.Capacity) {
	sum.Rate.Per = acct.Limit().Rate.Per
	if !isUnpaced(acct) {
		return sum
	}
	for _, r := range c.ledger.Regions() {
		most := acct.Share(r.Name)
		least := most
		if c.joined[holder{acct.Key, r.Name}] {
			least = quota.Capacity{Rate: quota.Rate{Per: sum.Rate.Per}}
		}
		for _, config := range c.configs {
			if _, l := config.Rules().LimitOf(acct.Key); l != nil {
				share := l.StandingShare(r.Name, config.Shares)
				most = most.Max(share)
				least = least.Min(share)
			}
		}
		sum = sum.Add(most.Sub(least))
	}
	return sum
}

// checkGrowth checks that an assignment does not draw on a negative pool, even if the deficit is tolerated.
func (c *Checker) checkGrowth(acct *ledger.Account, region string) {
	if acct == nil || acct.Orphaned() {
		return
	}
	pool := c.poolOf(acct)
	growth := maxHolding(acct, region).Sub(confirmedHolding(acct, region))
	if growth.Burst > 0 && pool.Burst < 0 || growth.Rate.Tokens > 0 && pool.Rate.Tokens < 0 {
		c.Violate("I1", acct.Key, "%s gets %v more of %s, and leaves a pool of %v", region, growth, acct.Key, pool)
	}
}
