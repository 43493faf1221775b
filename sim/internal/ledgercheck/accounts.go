package ledgercheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// IsNegative reports whether a pool lacks rate or burst.
func IsNegative(pool quota.Capacity) bool { return pool.Burst < 0 || pool.Rate.Tokens < 0 }

// landed returns what a region may be using of an account if nothing is in flight.
func landed(acct *ledger.Account, region string) quota.Capacity {
	h, _ := acct.Holding(region)
	switch {
	case !h.Leased:
		return acct.Share(region)
	case acct.Sleeps():
		return h.Lease
	}
	return h.Lease.Max(acct.Share(region))
}

// held returns what a region may be using of an account.
func held(acct *ledger.Account, region string) quota.Capacity {
	most := landed(acct, region)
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
		pool = pool.Sub(held(acct, r.Name))
	}
	return pool
}

// checkAccount checks I1, I3 and I5. No rule counts an orphan, so nothing is admitted by it.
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

// explains reports whether tolerances account for all that a negative pool lacks.
func (c *Checker) explains(acct *ledger.Account, pool quota.Capacity) bool {
	pool.Rate.Tokens += c.roundedUp(acct)
	if !IsNegative(pool) {
		return true
	}
	for _, cause := range []struct {
		why    *tolerance.Tolerance
		amount func(*ledger.Account) quota.Capacity
	}{
		{tolerance.Overdrawn, c.Lowered}, {tolerance.Woken, c.woken}, {tolerance.GrownShare, c.grown},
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

// roundedUp returns the rate that an account counts and nobody has: after a change of unit, it rounds what each region
// holds up to a millionth of a token. A millionth a second is 60 millionths a minute after the next change.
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

// woken returns the shares of a bucket whose regions have no session. Others may still have them, and have to give
// them back before such a region gets a session.
func (c *Checker) woken(acct *ledger.Account) (sum quota.Capacity) {
	sum.Rate.Per = acct.Limit().Rate.Per
	for _, r := range c.ledger.Regions() {
		if r.Session == nil && acct.Sleeps() && !acct.InFixedWindow() {
			sum = sum.Add(acct.Share(r.Name))
		}
	}
	return sum
}

// isUnpaced reports whether regions get larger shares of an account without waiting for room. That is so in a fixed
// window, and in a sliding one of an hour or more. The new room brings no tokens, which the promise Tokens checks.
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

// grown returns by how much edits have raised the shares of such an account. A share that has grown can stay as a
// lease.
func (c *Checker) grown(acct *ledger.Account) (sum quota.Capacity) {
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

// checkGrowth checks that an assignment has not taken what a negative pool lacks, whatever explains that pool.
func (c *Checker) checkGrowth(acct *ledger.Account, region string) {
	if acct == nil || acct.Orphaned() {
		return
	}
	pool := c.poolOf(acct)
	growth := held(acct, region).Sub(landed(acct, region))
	if growth.Burst > 0 && pool.Burst < 0 || growth.Rate.Tokens > 0 && pool.Rate.Tokens < 0 {
		c.Violate("I1", acct.Key, "%s gets %v more of %s, and leaves a pool of %v", region, growth, acct.Key, pool)
	}
}
