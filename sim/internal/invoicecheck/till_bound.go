package invoicecheck

import "slices"

// bound is the state for a Customer's overshoot check. A span is one period as the books see it. A prepaid customer's
// span never ends.
type bound struct {
	// Prepaid is set if the customer has only a balance.
	Prepaid bool
	// span numbers the current span, and the next three fields are its totals.
	span                       int
	admitted, refunded, resets int64
	// endedAt is the last end of a period at which EndSpanIfDue has ended a span.
	endedAt int64
	// counted is how much of admitted counts against the limit of each tally: see till_moved.go.
	counted map[tally]int64
	moves
	// unnamed sums the refunds without a reservation, which can count in any later span.
	unnamed int64
	// lost sums the costs that faults may have dropped in this span. They can be spent again.
	lost int64
	// unpaid sums the costs that were booked without a rule or a record, so that no balance has paid them.
	unpaid int64
	// peak is the highest limit so far. funds sums all top-ups, including those lost in a restore.
	peak, funds int64
	// ceilings is the history that a Moment indexes: see till_lowered.go.
	ceilings []ceiling
	// hasOwn is set if the customer has a custom limit, since ownSince.
	hasOwn   bool
	ownSince Moment
}

// orders tracks the booked top-ups and their reversals.
type orders struct {
	bought, takenBack int64
	ids               []string
}

// Span returns the number of the current span.
func (cust *Customer) Span() int { return cust.span }

// NewSpan ends the current span, unless the customer is prepaid.
func (cust *Customer) NewSpan() {
	if !cust.Prepaid {
		cust.span++
		cust.admitted = 0
		clear(cust.counted)
		clear(cust.bookedAtMerge)
		cust.refunded = 0
		cust.resets = 0
		cust.lost = 0
	}
}

// EndSpanIfDue ends the present span if its period is over, although the books have yet to close it. A local-first
// region does not wait for them.
func (cust *Customer) EndSpanIfDue(now int64) {
	for _, s := range cust.accounts {
		if end := s.Running.End; cust.endedAt < end && end <= now {
			cust.endedAt = end
			cust.NewSpan()
		}
	}
}

// Order records a change that the company made. It is idempotent per ID.
func (cust *Customer) Order(o Order) {
	if o.ID != "" && slices.Contains(cust.ids, o.ID) {
		return
	}
	cust.ids = append(cust.ids, o.ID)
	cust.bought += max(0, o.Amount)
	cust.funds += max(0, o.Amount)
	cust.takenBack += max(0, -o.Amount)
	if o.Resets {
		cust.resets++
	}
}

// Refund records that a refund was sent. named is set if it has a reservation.
func (cust *Customer) Refund(amount int64, named bool) {
	if named {
		cust.refunded += amount
	} else {
		cust.unnamed += amount
	}
}

// Admission is a cost that a region's store has admitted against its allowance for a key.
type Admission struct {
	Key  string
	Cost int64
	// Span is the span of the request. Checked is when the books had last validated the allowance.
	Span    int
	Checked Moment
	// Region is set for a local-first budget, where the limit is checked per region.
	Region string
	// ByRule is the limit in the region's rules. It applies until the region learns of a custom limit.
	ByRule int64
}

// Admit checks an admission.
func (cust *Customer) Admit(a Admission) {
	if a.Span != cust.span {
		return
	}
	t := cust.tallyOf(a.Key, a.Region)
	cust.admitted += a.Cost
	cust.counted[t] += a.Cost
	spent := cust.counted[t] + cust.spentUnderMergedPlans(t)
	if most := cust.boundFor(a); spent-cust.refunded-cust.unnamed > most+cust.resets*cust.peak+cust.lost {
		cust.fail("Bound", "%v of %s are admitted and %v refunded, %v lost, with a limit and top-ups of %v, and %d resets",
			tokens(spent), a.Key, tokens(cust.refunded+cust.unnamed), tokens(cust.lost), tokens(most), cust.resets)
	}
}

// checkPrepaid checks that a prepaid balance has paid exactly the invoices.
func (cust *Customer) checkPrepaid() {
	if !cust.Prepaid {
		return
	}
	for _, s := range cust.accounts {
		want := cust.bought - cust.takenBack + s.Missing - cust.invoiced()
		if s.Balance < want || s.Balance > want+cust.unpaid {
			cust.fail("Fund", "the balance is %v, and should be %v: %+v", tokens(s.Balance), tokens(want), s)
		}
	}
}
