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
	// endedAt is the last end of a period at which EndSpanIfDue has ended a span.
	endedAt int64
	// counted is how much of admitted counts against the limit of each tally: see till_moved.go.
	counted map[tally]int64
	moves
	// unnamed is all refunds that have named no charge, and so can count in any later span.
	unnamed int64
	// lost is the costs that faults may have kept from the books in this span. They can be spent again.
	lost int64
	// unpaid is the costs that were booked without a rule or a record, so that no balance has paid them.
	unpaid int64
	// peak is the highest limit so far, and funds all top-ups, also those that a restore has lost.
	peak, funds int64
	// ceilings is the history that a Moment indexes: see till_lowered.go.
	ceilings []ceiling
	// hasOwn says that the customer has a limit of their own, and ownSince since when.
	hasOwn   bool
	ownSince Moment
}

// orders is the top-ups and take-backs that the books have.
type orders struct {
	bought, takenBack int64
	ids               []string
}

// Span returns the number of the present span.
func (b *Buyer) Span() int { return b.span }

// NewSpan ends the present span, unless the customer is prepaid.
func (b *Buyer) NewSpan() {
	if !b.Prepaid {
		b.span++
		b.admitted = 0
		clear(b.counted)
		clear(b.bookedAtMerge)
		b.refunded = 0
		b.resets = 0
		b.lost = 0
	}
}

// EndSpanIfDue ends the present span if its period is over, although the books have yet to close it. A local-first
// region does not wait for them.
func (b *Buyer) EndSpanIfDue(now int64) {
	for _, s := range b.accounts {
		if end := s.Running.End; b.endedAt < end && end <= now {
			b.endedAt = end
			b.NewSpan()
		}
	}
}

// Order tells what the company has done for the customer. An id counts once.
func (b *Buyer) Order(o Order) {
	if o.ID != "" && slices.Contains(b.ids, o.ID) {
		return
	}
	b.ids = append(b.ids, o.ID)
	b.bought += max(0, o.Amount)
	b.funds += max(0, o.Amount)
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

// Admission is a cost that a region's store has admitted against its allowance for a key.
type Admission struct {
	Key  string
	Cost int64
	// Span is that in which it was asked. Checked is when the books had last checked the allowance by then.
	Span    int
	Checked Moment
	// Region is set for a local-first budget. Then each region is held to the limit by itself.
	Region string
	// ByRule is the limit in that region's rules. It counts unless the region has heard of the customer's own limit.
	ByRule int64
}

// Admit checks an admission.
func (b *Buyer) Admit(a Admission) {
	if a.Span != b.span {
		return
	}
	t := b.tallyOf(a.Key, a.Region)
	b.admitted += a.Cost
	b.counted[t] += a.Cost
	spent := b.counted[t] + b.spentUnderMergedPlans(t)
	if most := b.mostFor(a); spent-b.refunded-b.unnamed > most+b.resets*b.peak+b.lost {
		b.fail("Bound", "%d of %s are admitted and %d refunded, %d lost, with a limit and top-ups of %d, and %d resets",
			spent, a.Key, b.refunded+b.unnamed, b.lost, most, b.resets)
	}
}

// checkPrepaid checks that a prepaid balance has paid exactly the invoices.
func (b *Buyer) checkPrepaid() {
	if !b.Prepaid {
		return
	}
	for _, s := range b.accounts {
		want := b.bought - b.takenBack + s.Missing - b.invoiced()
		if s.Balance < want || s.Balance > want+b.unpaid {
			b.fail("Fund", "the balance is %d, and should be %d: %+v", s.Balance, want, s)
		}
	}
}
