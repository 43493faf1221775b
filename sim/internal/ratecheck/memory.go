package ratecheck

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// With on_store_failure: local_full or bounded, each agent process has one fallback bucket per key. It starts full, is
// exempt from the Bound, and persists across store outages. A bounded one is also renewed by what its agent reads in
// the store. The promise Outage checks that this adds nothing.

// memory is a fallback bucket and the time of its last use.
type memory struct {
	*gauge
	used quota.Micros
}

// FromMemory is a request admitted by a fallback bucket.
type FromMemory struct {
	Agent string
	Key   quota.Key
	Cost  quota.Tokens
	// Came is the arrival time. The agent charges the request as of then, even if it waited for the store.
	Came quota.Micros
	// Part is the result of PartOf.
	Part      quota.Capacity
	IsBounded bool
	// IsShared says that it counts against the bound of local_first too, as an admission of the Region.
	IsShared bool
	Region   int
}

// AdmitFromMemory records and checks an admission by a fallback bucket.
func (c *Checker) AdmitFromMemory(m FromMemory) {
	ctr := c.counterOf(m.Key)
	if ctr == nil {
		c.World.Violate("Bound", m.Key, "%s admits %v of %s, which no rules have counted", m.Agent, m.Cost, m.Key)
		return
	}
	if m.IsBounded {
		c.Log.Apply(tolerance.BoundedPart, m.Key)
	} else {
		c.Log.Apply(tolerance.FullPart, m.Key)
	}
	g := ctr.memories[m.Agent]
	if g == nil {
		g = &memory{gauge: newGauge(m.Part, ctr.limit.Window, c.DriftPPM)}
		ctr.memories[m.Agent] = g
	}
	if highest := Higher(g.limit, m.Part); highest != g.limit {
		g.raise(g.used, highest) // the bucket refills by its present part since its last use
	}
	g.used = max(g.used, m.Came)
	if m.Cost > 0 { // else the agent's bucket is untouched, and still refills for requests that have waited longer
		g.central.Admit(m.Came, m.Cost)
	}
	if over := -g.headroom(c.World.Now()) - ctr.debt; over > 0 {
		ctr.exceeded(over, "an agent's part of "+m.Part.String(), m.Agent, m.Cost)
	}
	if m.IsShared {
		ctr.refresh()
		ctr.admitShared(m.Region, m.Cost)
	}
}

// RenewMemory records that an agent has read a key's level in the store, outside of any request.
func (c *Checker) RenewMemory(agent string, k quota.Key) {
	if ctr := c.byKey[k]; ctr != nil {
		delete(ctr.memories, agent)
	}
}

// PartOf divides a region's standing share among its agents. A part is at least one request of the limit.
func PartOf(limit, share quota.Capacity, agents int) quota.Capacity {
	share.Rate.Tokens /= quota.Tokens(agents)
	share.Burst /= quota.Tokens(agents)
	if share.Burst >= quota.Token || limit.Burst < quota.Token {
		return share
	}
	limit.Rate.Tokens = limit.Rate.Tokens/quota.Tokens(limit.Burst.Floor()) + 1
	limit.Burst = quota.Token
	return limit
}

// GiveBackToMemory records a refund to a fallback bucket. came is its arrival time.
func (c *Checker) GiveBackToMemory(agent string, k quota.Key, tokens quota.Tokens, came quota.Micros) {
	if ctr := c.counterOf(k); ctr != nil && ctr.memories[agent] != nil {
		ctr.memories[agent].central.GiveBack(came, tokens)
		if ctr.shared != nil {
			ctr.shared.central.GiveBack(c.World.Now(), tokens)
		}
	}
}

// Charged records that a store's bucket was debited for in-memory admissions. The tokens count against the Bound unless
// the region is excused, as in Admit.
func (c *Checker) Charged(region int, k quota.Key, tokens quota.Tokens) {
	ctr := c.counterOf(k)
	if ctr == nil || tokens <= 0 || ctr.limit.Whole {
		return
	}
	ctr.spent += tokens
	ctr.refreshRegion(region)
	ctr.parts[region].isRepaying = c.World.Owed(region, k) > 0
	if ctr.parts[region].excuse == nil {
		ctr.all.central.Admit(c.World.Now(), tokens)
	}
}

// TakeUnreserved counts a cost against a region's share that the ledger may not reserve. It returns the part of the
// cost that this share covers.
func (c *Checker) TakeUnreserved(region int, k quota.Key, cost quota.Tokens, share quota.Capacity) quota.Tokens {
	ctr := c.counterOf(k)
	if ctr == nil {
		return 0
	}
	now := c.World.Now()
	p := &ctr.parts[region]
	if p.unreserved == nil {
		p.unreserved = newGauge(share, ctr.limit.Window, c.DriftPPM)
	}
	g := p.unreserved
	if highest := Higher(g.limit, share); highest != g.limit {
		g.raise(now, highest)
	}
	covered := min(cost, max(0, g.headroom(now)))
	g.central.Admit(now, covered)
	return covered
}
