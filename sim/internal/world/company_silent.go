package world

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// maxNewcomers bounds the silent customers, because each one is audited after every entry.
const maxNewcomers = 3

var _ = companyActivity(draw.SilentCustomers, (*company).welcome, 8)

// welcome gives a new customer a custom limit below the standing shares. They stay silent until every region must know
// it, because any request would have their allowances planned. Then they send requests that fit a default allowance.
func (c *company) welcome() {
	if c.newcomers == maxNewcomers || c.tariff.stranded {
		return
	}
	c.newcomers++
	c.signUp(fmt.Sprint("new-", c.newcomers), newcomer)
	b := c.buyers[len(c.buyers)-1]
	b.isSilent = true
	limit := draw.OneOf(c.rand, 0, 1, c.rand.Uint64N(uint64(c.tariff.requests/10)))
	c.amend(budget.Change{Key: c.tariff.account(b.name), Limit: new(quota.Whole(limit))})
	c.w.loop.After(3*tolerance.HearWithin, func() {
		if c.w.healed {
			return
		}
		c.w.count("first requests of silent customers")
		b.isSilent = false
		for _, r := range c.w.regions {
			for range 1 + limit/2 {
				c.serveCost(r, b, 1)
			}
		}
	})
}
