package invoicecheck

import "slices"

// bound is what a Buyer knows of how much they may be admitted. A span is one period as the books have it. That of a
// prepaid customer never ends.
type bound struct {
	// Prepaid says that the customer has only their balance.
	Prepaid bool
	// span is the number of the present one. It has admitted and refunded so much, and has had some resets.
	span                       int
	admitted, refunded, resets int64
	// counted is how much of admitted counts against each key of the customer.
	counted map[string]int64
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
		clear(b.counted)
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

// Move tells that an edit has moved the customer to a key, whose export is s. What is booked counts against the new
// key. What regions have not reported, or still admit under a former key, counts only against that one.
func (b *Buyer) Move(key string, s Statement) {
	b.counted[key] = min(b.admitted, s.Used+s.Running.Paid)
}

// Admit checks a cost that a region's store has admitted against its allowance for a key. span is that in which it was
// asked.
func (b *Buyer) Admit(span int, key string, cost int64) {
	if span != b.span {
		return
	}
	b.admitted += cost
	b.counted[key] += cost
	if most := (1+b.resets)*b.peak + b.bought; b.counted[key]-b.refunded-b.unnamed > most {
		b.fail("Bound", "%d of %s are admitted and %d refunded, with limits up to %d, %d resets and top-ups of %d",
			b.counted[key], key, b.refunded+b.unnamed, b.peak, b.resets, b.bought)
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
