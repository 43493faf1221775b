package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// maxRushes bounds the customers that rushes add, because each one is audited after every entry.
const maxRushes = 4

// rush renames the budget while a new customer has allowances in all regions. The regulars seldom have enough left.
// In a run with partitions, one region misses the edit.
func (c *company) rush() {
	if c.rushes == maxRushes || c.tariff.stranded {
		return
	}
	c.rushes++
	c.signUp(fmt.Sprint("rush-", c.rushes), rushing)
	b := c.buyers[len(c.buyers)-1]
	for _, r := range c.w.regions {
		c.w.loop.After(quota.Second, func() { c.serveIn(r, b) }) // when the export has their period
	}
	c.w.loop.After(2*quota.Second, func() {
		if c.w.healed || c.tariff.stranded {
			return
		}
		if c.w.plan.Faults.Partitions > 0 {
			c.w.partition(c.w.anyRegion().name)
		}
		c.apply(c.tariff.renamed(len(c.tariffs)))
		c.rushOnceAdopted(b, c.w.truth.Current().Version+1)
	})
}

// rushOnceAdopted sends a burst of requests as soon as any region adopts config.
func (c *company) rushOnceAdopted(b *buyer, config uint64) {
	w := c.w
	switch {
	case w.healed:
	case slices.ContainsFunc(w.regions, func(r *region) bool { return !r.decidesBefore(config) }):
		lasts := draw.OneOf(c.rand, quota.Second/4, 2*quota.Second)
		for range 40 {
			w.loop.After(w.between(0, lasts), func() { c.serve(b) })
		}
	default:
		w.loop.After(quota.Second/50, func() { c.rushOnceAdopted(b, config) })
	}
}

// renamed returns the tariff with its accounts renamed. serial must be unique.
func (t tariff) renamed(serial int) tariff {
	t.was = ""
	if t.counters {
		t.counter = fmt.Sprint("calls-", serial)
	} else {
		t.name = fmt.Sprint("plan-", serial)
	}
	return t
}
