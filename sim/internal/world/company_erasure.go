package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// replaceGuest revokes the keys of the last guest and erases them. Another one signs up.
func (c *company) replaceGuest() {
	if i := slices.IndexFunc(c.buyers, func(b *buyer) bool { return b.kind == guest && !b.leaving }); i >= 0 {
		last := c.buyers[i]
		c.serve(last)
		last.leaving = true
		c.w.loop.After(c.w.between(0, 2*quota.Second), func() { c.erase(last) })
	}
	c.signUp(fmt.Sprint("guest-", len(c.buyers)), guest)
}

// erase has the leader erase a customer once their requests are answered, as package rpc does. Their reservations may
// be open.
func (c *company) erase(b *buyer) {
	l := c.w.leaders[len(c.w.leaders)-1]
	if b.asking > 0 || l.memory == nil {
		c.w.loop.After(quota.Second/10, func() { c.erase(b) })
		return
	}
	op := &budget.Erase{Selector: b.selector(), Shards: budget.All}
	if c.isDated() {
		op.At = l.wall()
	}
	c.w.propose(ledger.Post{Posting: budget.Posting{Erase: op}}, func() {})
}

func (b *buyer) selector() budget.Selector {
	return budget.Select("firm", []rules.Entry{{Key: "customer", Value: b.name}})
}

// erased notifies the till of a committed erasure.
func (c *company) erased(op *budget.Erase) {
	for _, b := range c.buyers {
		if slices.Equal(b.selector().Terms, op.Selector.Terms) {
			c.w.count(either(b.open > 0, "erasures with open reservations", "erasures"))
			at := max(op.At, c.w.truth.Books().Now())
			now := max(c.w.wall(), c.w.truth.Books().Now())
			b.Erase(int64(min(at, now))) // a fast leader clock does not extend the retention
			if b.meter != nil {
				b.meter.Erase(int64(min(at, now)))
			}
			switch {
			case c.till.Undated:
				b.abandon(tolerance.OlderInvoice)
			case b.lastAsked > at:
				b.abandon(tolerance.EarlyErasure)
			}
		}
	}
}

// checkErased checks that not even the key of an erased customer remains in the books.
func (c *company) checkErased() {
	books := c.w.truth.Books()
	for _, b := range c.buyers {
		keys, _ := books.Below(budget.ShardOf(c.tariff.account(b.name)), b.selector())
		if len(keys) > 0 && b.IsErased(int64(books.Now())) {
			c.w.violate("Erase", "%s is erased, and the books have %v", invoicecheck.Name(b.name), keys)
		}
	}
}
