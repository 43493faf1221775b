package sim

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// isDated reports whether the books go by when an entry was made.
func (c *company) isDated() bool { return c.w.truth.Version() >= quota.EnforcementVersion }

// readDatedCharges notes entries with their times. Refunds count after the others.
func (c *company) readDatedCharges(entries []budget.Entry, steps map[string]*invoicecheck.Step) {
	now := c.w.truth.Books().Now()
	for _, refunds := range []bool{false, true} {
		for _, e := range entries {
			if refunds != (e.Net < 0) {
				continue
			}
			key, reserved := budget.SplitLate(e.Key)
			customer := c.audit.owners[key]
			steps[customer].Charges = append(steps[customer].Charges, invoicecheck.Charge{
				Net: int64(e.Net), Made: int64(cmp.Or(e.Made, reserved, now)),
			})
			c.audit.booked[customer] += e.Net
		}
	}
}

// completeDated adds to a step what only books with dated entries have.
func (c *company) completeDated(customer budget.Customer, s *invoicecheck.Step) {
	s.Dated = c.isDated()
	s.After.Latest = map[int64]int64{}
	for _, p := range customer.Closed {
		s.After.Latest[int64(p.Start)] = int64(p.Latest)
	}
	for _, p := range customer.Missing {
		s.After.Missing += int64(p.Tokens)
	}
}
