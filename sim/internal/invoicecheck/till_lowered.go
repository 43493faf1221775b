package invoicecheck

// A lowered limit or balance applies in a region once the region has learned of it. Until then, the bound is the
// highest ceiling since the last moment that the region knows about.

// ceiling is a customer's maximum usage in a span, at one moment.
type ceiling struct {
	// limit is the greater of the limit and the usage, because past usage is never revoked.
	limit int64
	// funds is the balance plus what it paid in the span.
	funds int64
}

// Moment is an index into a customer's history of ceilings.
type Moment int

// Now returns the current moment.
func (b *Buyer) Now() Moment { return Moment(max(0, len(b.ceilings)-1)) }

// noteCeiling records the present ceiling.
func (b *Buyer) noteCeiling() {
	var next ceiling
	var paid int64
	hadOwn := b.hasOwn
	b.hasOwn = b.custom != nil
	for _, s := range b.accounts {
		next.limit = max(next.limit, b.limitIn(&s), s.Used)
		next.funds += max(0, s.Balance)
		paid += s.Running.Paid
	}
	if b.Prepaid { // the span covers all periods
		paid = b.invoiced()
	}
	next.funds += paid
	getsOwn := b.hasOwn && !hadOwn
	if getsOwn || len(b.ceilings) == 0 || b.ceilings[b.Now()] != next {
		b.ceilings = append(b.ceilings, next)
	}
	if getsOwn {
		b.ownSince = b.Now()
	}
}

// notePlan records a request's plan, which can apply before the export shows it, unless there is a custom limit.
func (b *Buyer) notePlan(limit int64) {
	if b.hasOwn {
		return
	}
	b.ceilings = append(b.ceilings, ceiling{limit: limit})
	b.noteCeiling()
}

// boundFor returns the limit plus top-ups that bound an admission. Even if usage raised a ceiling, the result never
// exceeds the highest limit plus all top-ups.
func (b *Buyer) boundFor(a Admission) int64 {
	var highest ceiling
	if knowsOwn := b.hasOwn && b.ownSince <= a.Checked; !knowsOwn {
		highest.limit = a.ByRule
	}
	ever := max(b.peak, highest.limit) + b.funds
	for _, c := range b.ceilings[a.Checked:] {
		highest.limit = max(highest.limit, c.limit)
		highest.funds = max(highest.funds, c.funds)
	}
	return min(highest.limit+highest.funds, ever)
}

// IsOutdated reports whether an admission's bound exceeds the customer's current one.
func (b *Buyer) IsOutdated(a Admission) bool {
	return b.boundFor(a) > b.boundFor(Admission{Checked: b.Now()})
}
