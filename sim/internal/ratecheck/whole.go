package ratecheck

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// With local_first and per_region, each region has the whole limit. It is held to that by itself, and to a lower one
// from when it has heard of it. With local_first, all regions together may be ahead of one central bucket by a burst
// and tolerance.ReportsLate of refill for each region. That bucket begins anew when the limit changes.

// beginWhole takes new numbers of such a limit.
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

// raiseWhole is for an edit that raises such a limit. Its buckets remember no earlier numbers: they refill at the new
// rate since their last use, and one that was full is full at the new burst.
func (c *counter) raiseWhole() {
	c.Log.Apply(tolerance.Raised, c.key)
	for _, p := range c.parts {
		p.own.fill()
	}
	clear(c.memories)
}

// Ahead returns how much so many regions may admit of a local_first rate beyond its refill.
func Ahead(limit quota.Capacity, regions int) quota.Tokens {
	return (limit.Burst + limit.Rate.In(tolerance.ReportsLate).Tokens) * quota.Tokens(regions)
}

// rejoinWhole is for a region whose reports count again, or that has heard of a lower limit. The leader has forgotten
// an unknown part of the use, so the central bucket begins anew.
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
			c.Log.Apply(tolerance.Debt, c.key)
			over -= c.World.Owed(region, c.key)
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
	if c.limit.Enforcement != rules.EnforcementLocalFirst || p.excuse != nil {
		return
	}
	c.Log.Apply(tolerance.LocalFirst, c.key)
	c.shared.central.Admit(c.World.Now(), cost)
	if over := -c.shared.headroom(c.World.Now()) - c.extra; over > 0 {
		c.exceeded(over, "the bound of local_first", name, cost)
	}
}

// StoreLost tells that a region's store has lost data. Where it has the whole limit, it begins full.
func (c *Checker) StoreLost(region int) {
	for _, one := range c.recent {
		if !one.limit.Whole {
			continue
		}
		c.Log.Apply(tolerance.LostCount, one.key)
		p := &one.parts[region]
		p.own.fill()
		if p.lowered != nil {
			p.lowered.fill()
		}
	}
}
