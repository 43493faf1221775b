package invoicecheck

import (
	"maps"
	"slices"
)

// Lose says that a fault may keep an amount from the books. It is below 0 for a refund. All other amounts are still
// checked. A meter of final costs must not depend on a refund, so the loss of one excuses nothing there.
func (b *Buyer) Lose(amount int64) {
	switch {
	case amount >= 0:
		b.least -= amount
		b.lost += amount
	case !b.Final:
		b.most -= amount
	}
}

// Repeat says that a settlement may add an amount again, because its mark is lost. It is below 0 for a refund.
func (b *Buyer) Repeat(amount int64) {
	if amount < 0 {
		b.Lose(-amount)
		return
	}
	b.most += amount
}

// Revoke says that the books no longer reserve room for a cost. It can be spent again, and must still be billed.
func (b *Buyer) Revoke(cost int64) { b.lost += max(0, cost) }

// Strand says that the books have got an amount for a key that no rule counts. It need not be billed, choose a plan or
// be paid from a balance.
func (b *Buyer) Strand(amount int64) {
	b.Lose(amount)
	b.ForgetPlan()
	b.SkipBalance(amount)
}

// SkipBalance says that a cost is billed, but need not be paid from a balance.
func (b *Buyer) SkipBalance(cost int64) { b.unpaid += max(0, cost) }

// Abandon ends the checks of the customer.
func (b *Buyer) Abandon() { b.abandoned = true }

// IsChecked reports whether the customer is not abandoned.
func (b *Buyer) IsChecked() bool { return !b.abandoned }

// Backup returns what to call when the books are restored to the present. What they get in between is lost.
func (t *Till) Backup() (restored func()) {
	kept := map[*Buyer]books{}
	for _, b := range t.buyers {
		kept[b] = b.books.clone()
	}
	return func() {
		for _, b := range t.buyers {
			then, isKept := kept[b]
			if !isKept {
				then = newBooks()
			}
			b.Lose(b.bookedCosts - then.bookedCosts)
			b.Lose(b.bookedRefunds - then.bookedRefunds)
			b.books = then
			b.NewSpan()
		}
	}
}

func (x *books) clone() books {
	c := *x
	c.accounts = maps.Clone(x.accounts)
	c.starts = maps.Clone(x.starts)
	c.ids = slices.Clone(x.ids)
	c.exported = maps.Clone(x.exported)
	c.kept = slices.Clone(x.kept)
	c.refunds = slices.Clone(x.refunds)
	return c
}
