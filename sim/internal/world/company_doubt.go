package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The manual lets some faults lose a charge or a refund, or count it twice. The till is told the amounts that such a
// fault has hit, and checks all others.

// lose says that a fault may keep an amount from the books. It is below 0 for a refund. b may be nil.
func (c *company) lose(b *buyer, amount quota.Tokens, cause *tolerance.Tolerance) {
	if b != nil {
		b.Lose(int64(amount))
		c.w.tolerances.Apply(cause, b.key())
	}
}

// loseEntries says that a fault may keep some entries from the books.
func (c *company) loseEntries(entries []budget.Entry, cause *tolerance.Tolerance) {
	for _, e := range entries {
		c.lose(c.ownerOf(e.Key), e.Net, cause)
	}
}

// repeatEntries says that the books may get some entries twice.
func (c *company) repeatEntries(entries []budget.Entry, cause *tolerance.Tolerance) {
	for _, e := range entries {
		c.lose(c.ownerOf(e.Key), -e.Net, cause)
	}
}

// doubt says that nobody knows whether an amount counts. So the books may have that much more, or less.
func (c *company) doubt(b *buyer, amount quota.Tokens, cause *tolerance.Tolerance) {
	c.lose(b, amount, cause)
	c.lose(b, -amount, cause)
}

// undoneInDoubt says that nobody can tell whether a store has counted an amount. That goes in the customer's favour.
// The fault is the call's own timeout, however long a partition has delayed this.
func (c *company) undoneInDoubt(key quota.Key, amount quota.Tokens) {
	if b := c.ownerOf(key); b != nil {
		c.w.tolerances.Continue(tolerance.Unanswered, b.key())
		b.Waive(int64(amount))
		b.Refund(int64(amount), false)
	}
}

// doubtCalls is for a fault that can hit the requests and settlements that are in progress in a region, or with nil in
// any.
func (c *company) doubtCalls(in *region, cause *tolerance.Tolerance) {
	if c == nil {
		return
	}
	for _, b := range c.buyers {
		for r, open := range b.calls {
			if open.count > 0 && (in == nil || r == in) {
				c.doubt(b, open.amount, cause)
			}
		}
	}
}

// calls are those that a region has been sent for one customer, and has not decided.
type calls struct {
	count int
	// amount is the sum of their costs and refunds, each without its sign.
	amount quota.Tokens
}

func (b *buyer) beginCall(r *region, tokens uint64) {
	b.calls[r] = calls{b.calls[r].count + 1, b.calls[r].amount + quota.Whole(tokens)}
}

func (b *buyer) endCall(r *region, tokens uint64) {
	b.calls[r] = calls{b.calls[r].count - 1, b.calls[r].amount - quota.Whole(tokens)}
}

// restored says that the books have lost all lines, and the settlements that they kept.
func (c *company) restored() {
	for _, b := range c.buyers {
		c.w.tolerances.Apply(tolerance.RestoredInvoice, b.key())
	}
	c.doubtCalls(nil, tolerance.RestoredInvoice)
}

// abandon ends the till's checks of a customer.
func (b *buyer) abandon(cause *tolerance.Tolerance) {
	if b.IsChecked() {
		b.abandoned = cause
		b.Abandon()
	}
}

// logAbandoned tells the log of tolerances whom the till checks now.
func (c *company) logAbandoned() {
	for _, b := range c.buyers {
		c.w.tolerances.Use(b.key())
		if b.abandoned != nil {
			c.w.tolerances.Apply(b.abandoned, b.key())
		}
	}
}

// countAbandoned counts the customers, and those of them whose invoices the till has not checked to the end.
func (c *company) countAbandoned() {
	for _, b := range c.buyers {
		c.w.count(tolerance.Customers)
		if b.abandoned != nil {
			c.w.count(tolerance.CustomersWith(b.abandoned.Name))
		}
	}
}

// key stands for all accounts of a customer in the log of tolerances.
func (b *buyer) key() quota.Key { return quota.Key("firm|customer=" + b.name) }
