package company

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// commandPlan lets a regular buy, downgrade or cancel while they have jobs running. The billing system tells the
// cluster, with or without a renewal, a little before or after the database switches the plan of their requests.
func (c *Company) commandPlan() {
	if c.rules.stranded {
		return
	}
	cust := c.anyRegular()
	buys := !cust.pro
	renews := c.rand.IntN(2) == 0
	c.serve(cust)
	c.serve(cust)
	c.clock.After(c.clock.Between(0, quota.Second), func() { cust.pro = buys })
	c.clock.After(c.clock.Between(0, quota.Second), func() {
		change := budget.Change{Key: c.rules.account(cust.name)}
		c.namePlan(&change, buys)
		what := either(buys, "purchases", "downgrades")
		if renews {
			now := c.local(c.clock.Wall())
			c.orders++
			change.Renewal = fmt.Sprint("plan-", c.orders)
			change.Anchor = new(rules.DateOf(now))
			change.AnchorTime = rules.TimeOfDayOf(now)
			what = either(buys, "purchases", "cancellations")
		}
		if cust.open > 0 {
			c.report.Count(what + " with open reservations")
		}
		c.amend(change)
	})
}

// followsCommands reports whether the cluster has the version at which a command outranks requests.
func (c *Company) followsCommands() bool {
	return c.cluster.Ledger().Version() >= quota.CommandsVersion
}

// noteCommand tells the auditors of a committed change that sets a plan.
func (c *Company) noteCommand(change *budget.Change, s *invoicecheck.Step) {
	cust := c.ownerOf(change.Key)
	if cust == nil {
		return
	}
	s.CommandedPlan = int64(change.Chosen)
	cust.Command(int64(c.books().Now()), slices.Index(c.rules.limitsOf(cust), s.CommandedPlan))
	c.report.NotePlan(cust.key(), change.Chosen)
}
