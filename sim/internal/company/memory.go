package company

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file tells the reconciler what agents admit from memory, and how that reaches their store.

// beforeRequest returns what is known of an agent when it gets a request. noteAnswer completes it at the answer.
func (c *Company) beforeRequest(r Region, a Agent, cust *customer) *invoicecheck.Admitter {
	key := c.rules.account(cust.name)
	return &invoicecheck.Admitter{
		Name: a.Name(), Agents: r.Agents(), CountsAll: a.Peers() >= r.Agents(), KnowsUsage: a.KnowsUsage(key),
		RegionOwes: r.Owes(key), Before: cust.Before(string(key), r.Name(), a.Name()),
		RecoveryTakes: int64(tolerance.RecoveryTakes),
	}
}

// noteAnswer completes the result of beforeRequest for an admission under a key.
func (c *Company) noteAnswer(by *invoicecheck.Admitter, r Region, a Agent, key quota.Key, reply *Reply) {
	by.FromMemory = reply.FromMemory || reply.Decision.Degraded
	by.KnowsUsage = by.KnowsUsage && a.KnowsUsage(key)
	by.RegionOwes = by.RegionOwes || r.Owes(key)
	by.Now = int64(c.clock.Wall())
}

// Flushed records that a region's store has taken entries from an agent's memory.
func (c *Company) Flushed(region string, entries []usage.Entry) {
	for _, e := range entries {
		if cust := c.ownerOf(e.Key); cust != nil {
			cust.Recovered(region, int64(c.clock.Wall()))
		}
	}
}

// Bypassed records that entries have changed an agent's memory in a way that its store will not see.
func (c *Company) Bypassed(region string, entries ...usage.Entry) {
	for _, e := range entries {
		if cust := c.ownerOf(e.Key); cust != nil {
			cust.Bypass(region)
		}
	}
}

// MostFunded returns the highest limit that a key has had, plus all its top-ups. It is 0 for a key of no customer.
func (c *Company) MostFunded(key quota.Key) quota.Tokens {
	if cust := c.ownerOf(key); cust != nil {
		return quota.Tokens(cust.MostFunded())
	}
	return 0
}
