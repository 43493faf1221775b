package invoicecheck

import "slices"

// bound is what a Buyer knows of how much they may be admitted. A span is one period as the books have it. That of a
// prepaid customer never ends.
type bound struct {
	// Prepaid says that the customer has only their balance. Unbounded is for one whose Bound is not checked.
	Prepaid, Unbounded bool
	// span is the number of the present one. It has admitted and refunded so much, and has had some resets.
	span                       int
	admitted, refunded, resets int64
	// unnamed is all refunds that have named no charge, and so can count in any later span.
	unnamed int64
	// peak is the highest limit so far, bought all top-ups, and takenBack all take-backs.
	peak, bought, takenBack int64
	ids                     []string
}

// Span returns the number of the present span.
func (b *Buyer) Span() int { return b.span }

// NewSpan ends the present span, unless the customer is prepaid.
func (b *Buyer) NewSpan() {
	if !b.Prepaid {
		b.span++
		b.admitted = 0
		b.refunded = 0
		b.resets = 0
	}
}

// Order tells what the company has done for the customer. An id counts once.
func (b *Buyer) Order(o Order) {
	if o.ID != "" && slices.Contains(b.ids, o.ID) {
		return
	}
	b.ids = append(b.ids, o.ID)
	b.bought += max(0, o.Amount)
	b.takenBack += max(0, -o.Amount)
	if o.Resets {
		b.resets++
	}
}

// Refund tells that a refund is sent. named says that it has a reservation.
func (b *Buyer) Refund(amount int64, named bool) {
	if named {
		b.refunded += amount
	} else {
		b.unnamed += amount
	}
}

// Admit checks a cost that a region's store has admitted against its allowance. span is that in which it was asked.
func (b *Buyer) Admit(span int, cost int64) {
	if span != b.span || b.Unbounded {
		return
	}
	b.admitted += cost
	if most := (1+b.resets)*b.peak + b.bought; b.admitted-b.refunded-b.unnamed > most {
		b.fail("Bound", "%d are admitted and %d refunded, with limits up to %d, %d resets and top-ups of %d",
			b.admitted, b.refunded+b.unnamed, b.peak, b.resets, b.bought)
	}
}

// checkPrepaid checks that a prepaid balance has paid exactly the invoices.
func (b *Buyer) checkPrepaid() {
	if !b.Prepaid {
		return
	}
	for _, s := range b.accounts {
		if want := b.bought - b.takenBack + s.Missing - b.invoiced(); s.Balance != want {
			b.fail("Fund", "the balance is %d, and should be %d: %+v", s.Balance, want, s)
		}
	}
}
