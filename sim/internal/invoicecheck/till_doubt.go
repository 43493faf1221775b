package invoicecheck

import (
	"maps"
	"slices"
)

// Lose records that a fault may drop an amount, which is negative for a refund. All other amounts are still checked. A
// meter of final costs must not depend on refunds, so a lost refund excuses nothing there.
func (b *Buyer) Lose(amount int64) {
	switch {
	case amount >= 0:
		b.minBilled -= amount
		b.lost += amount
	case !b.Final:
		b.most -= amount
	}
}

// Repeat records that a settlement may be applied twice, because its mark was lost. A refund is negative.
func (b *Buyer) Repeat(amount int64) {
	if amount < 0 {
		b.Lose(-amount)
		return
	}
	b.most += amount
}

// Revoke records that the books no longer reserve quota for a cost. It can be spent again, but must still be billed.
func (b *Buyer) Revoke(cost int64) { b.lost += max(0, cost) }

// Misplace records a cost that refunds may fail to find.
func (b *Buyer) Misplace(cost int64) { b.unplaceable += cost }

// Strand records an amount booked to a key without a rule. It need not be billed, choose a plan or draw on a balance.
func (b *Buyer) Strand(amount int64) {
	b.Lose(amount)
	b.ForgetPlan()
	b.SkipBalance(amount)
}

// SkipBalance records that a cost is billed, but need not be paid from a balance.
func (b *Buyer) SkipBalance(cost int64) { b.unpaid += max(0, cost) }

// Abandon stops checking the customer.
func (b *Buyer) Abandon() { b.abandoned = true }

// IsChecked reports whether the customer is not abandoned.
func (b *Buyer) IsChecked() bool { return !b.abandoned }

// Backup snapshots the till, and returns a function that restores the snapshot. Bookings in between count as lost.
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
