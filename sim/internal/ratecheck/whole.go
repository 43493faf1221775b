package ratecheck

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// With local_first and per_region, each region has the whole limit and is checked separately. A lower limit applies
// once the region learns of it. With local_first, the total may exceed a central bucket by one burst plus
// tolerance.ReportsLate of refill per region. That bucket resets when the limit changes.

// beginWhole resets the gauges after such a limit changes.
func (c *counter) beginWhole() {
	for i := range c.parts {
		c.parts[i].lowered = nil
		if c.lowered != nil {
			c.parts[i].lowered = c.newGauge()
		}
	}
	ahead := c.limit.Capacity
	ahead.Burst = Ahead(ahead, len(c.parts))
	c.shared = newGauge(ahead, 0, c.DriftPPM)
}

// raiseWhole handles a raise of such a limit. Buckets do not remember the old limit: they refill at the new rate since
// their last use, and a full bucket stays full at the new burst.
func (c *counter) raiseWhole() {
	c.Log.Apply(tolerance.Raised, c.key)
	for _, p := range c.parts {
		p.own.fill()
	}
	clear(c.memories)
}

// isRaisedByExpiry reports whether the end of a temporary limit raises this counter's limit to l, before the ledger
// does. A lower l bounds nothing yet, because other agents' clocks may be behind.
func (c *counter) isRaisedByExpiry(expired quota.Key, l *rules.Limit) bool {
	if c.limit == nil || !l.Whole || rules.EntriesOf(expired) != rules.EntriesOf(c.key) {
		return false
	}
	return Higher(c.limit.Capacity, l.Capacity) != c.limit.Capacity
}

// raiseUnheard handles the end of a temporary limit in a configuration from before the key's most recent limit. That
// limit still binds the regions that have heard of it. The others have not heard any more than before.
func (c *counter) raiseUnheard(limit quota.Capacity) {
	c.raiseHighest(limit, 0)
	c.raiseWhole()
	if c.lowered == nil {
		c.lowered = c.newGauge()
		c.beginWhole()
	}
}

// Ahead returns how much the regions may admit of a local_first limit beyond its refill.
func Ahead(limit quota.Capacity, regions int) quota.Tokens {
	return (limit.Burst + limit.Rate.In(tolerance.ReportsLate).Tokens) * quota.Tokens(regions)
}

// rejoinWhole handles a region whose reports count again, or that learned of a lower limit. The leader has lost an
// unknown amount of usage, so the reference bucket resets.
func (c *counter) rejoinWhole(p *part, returns, hears bool) {
	if returns {
		c.shared.fill()
	}
	if hears && p.lowered != nil {
		p.lowered.fill()
	}
}

func (c *counter) admitWhole(region int, cost quota.Tokens) {
	p := &c.parts[region]
	name := c.Regions[region]
	own := func(g *gauge) quota.Tokens {
		now := c.World.Now()
		g.central.Admit(now, cost)
		over := -g.headroom(now)
		if over > 0 {
			over -= c.excuseDebt(region)
		}
		if over > 0 {
			over -= c.excuseFault(region)
		}
		return over
	}
	if over := own(p.own); over > 0 {
		c.exceeded(over, "its limit in "+name, name, cost)
		return
	}
	if p.lowered != nil && p.heard {
		if over := own(p.lowered); over > 0 {
			c.exceeded(over, "its lowered limit in "+name, name, cost)
			return
		}
	}
	c.admitShared(region, cost)
}

// admitShared checks an admission against the bound of all regions together, if its limit is local-first.
func (c *counter) admitShared(region int, cost quota.Tokens) {
	if c.limit.Enforcement != rules.EnforcementLocalFirst || c.parts[region].excuse != nil {
		return
	}
	c.Log.Apply(tolerance.LocalFirst, c.key)
	c.shared.central.Admit(c.World.Now(), cost)
	if over := -c.shared.headroom(c.World.Now()) - c.extra; over > 0 {
		c.exceeded(over, "the bound of local_first", c.Regions[region], cost)
	}
}

// StoreLost records that a region's store lost data. Buckets that have the whole limit restart full.
func (c *Checker) StoreLost(region int) {
	for _, ctr := range c.recent {
		if !ctr.limit.Whole {
			continue
		}
		c.Log.Apply(tolerance.LostCount, ctr.key)
		p := &ctr.parts[region]
		p.own.fill()
		if p.lowered != nil {
			p.lowered.fill()
		}
	}
}
