package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// The books check a customer's allowance in a region when they book a batch with that customer. The region has the
// result when its store applies the answer. From then on, the till holds it to the limit of that moment.

// checks has the moment at which a batch was booked, for each of its customers.
type checks map[*buyer]invoicecheck.Moment

// noteChecks notes a batch that the last entry has booked.
func (c *company) noteChecks(name batchName, entries []budget.Entry) {
	all := checks{}
	for _, e := range entries {
		if b := c.ownerOf(e.Key); b != nil {
			all[b] = b.Now()
		}
	}
	c.checks[name] = all
}

// heard notes the answers that a region's store applies.
func (c *company) heard(r *region, answers []budget.Answer) {
	if c == nil {
		return
	}
	for _, a := range answers {
		name := batchName{r.name, a.Shard, a.To}
		for b, moment := range c.checks[name] {
			b.checked[r] = max(b.checked[r], moment)
		}
		delete(c.checks, name)
	}
}
