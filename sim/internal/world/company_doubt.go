package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The manual lets some faults lose a charge or a refund. After one, the till does not check the customers whom it may
// have hit. The auditor still checks all that reaches the books.

// doubt is for a fault that can hit any customer, also one who comes later.
func (c *company) doubt(cause *tolerance.Tolerance) {
	if c != nil && c.doubted == nil {
		c.doubted = cause
		c.till.Doubt()
	}
}

func (b *buyer) doubt(cause *tolerance.Tolerance) {
	if b != nil && b.IsExact() {
		b.doubted = cause
		b.Doubt()
	}
}

// doubtEntries is for a fault that has hit some entries.
func (c *company) doubtEntries(entries []budget.Entry, cause *tolerance.Tolerance) {
	for _, e := range entries {
		c.ownerOf(e.Key).doubt(cause)
	}
}

// doubtCalls is for a fault that can hit the requests and settlements that are in progress in a region, or with nil in
// any.
func (c *company) doubtCalls(in *region, cause *tolerance.Tolerance) {
	if c == nil {
		return
	}
	for _, b := range c.buyers {
		for r, calls := range b.calls {
			if calls > 0 && (in == nil || r == in) {
				b.doubt(cause)
			}
		}
	}
}

// logDoubts tells the log of tolerances whom the till checks now.
func (c *company) logDoubts() {
	for _, b := range c.buyers {
		c.w.tolerances.Use(b.key())
		switch {
		case b.doubted != nil:
			c.w.tolerances.Apply(b.doubted, b.key())
		case c.doubted != nil:
			c.w.tolerances.Apply(c.doubted, b.key())
		}
	}
}

// key stands for all accounts of a customer in the log of tolerances.
func (b *buyer) key() quota.Key { return quota.Key("firm|customer=" + b.name) }
