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
func (cust *Customer) Now() Moment { return Moment(max(0, len(cust.ceilings)-1)) }

// noteCeiling records the present ceiling.
func (cust *Customer) noteCeiling() {
	var next ceiling
	var paid int64
	hadOwn := cust.hasOwn
	cust.hasOwn = cust.custom != nil
	for _, s := range cust.accounts {
		next.limit = max(next.limit, cust.limitIn(&s), s.Used)
		next.funds += max(0, s.Balance)
		paid += s.Running.Paid
	}
	if cust.Prepaid { // the span covers all periods
		paid = cust.invoiced()
	}
	next.funds += paid
	getsOwn := cust.hasOwn && !hadOwn
	if getsOwn || len(cust.ceilings) == 0 || cust.ceilings[cust.Now()] != next {
		cust.ceilings = append(cust.ceilings, next)
	}
	if getsOwn {
		cust.ownSince = cust.Now()
	}
}

// notePlan records a request's plan, which can apply before the export shows it, unless there is a custom limit.
func (cust *Customer) notePlan(limit int64) {
	if cust.hasOwn {
		return
	}
	cust.ceilings = append(cust.ceilings, ceiling{limit: limit})
	cust.noteCeiling()
}

// boundFor returns the limit plus top-ups that bound an admission. Even if usage raised a ceiling, the result never
// exceeds the highest limit plus all top-ups.
func (cust *Customer) boundFor(a Admission) int64 {
	var highest ceiling
	if knowsOwn := cust.hasOwn && cust.ownSince <= a.Checked; !knowsOwn {
		highest.limit = a.ByRule
	}
	ever := max(cust.peak, highest.limit) + cust.funds
	for _, c := range cust.ceilings[a.Checked:] {
		highest.limit = max(highest.limit, c.limit)
		highest.funds = max(highest.funds, c.funds)
	}
	return min(highest.limit+highest.funds, ever)
}

// IsOutdated reports whether an admission's bound exceeds the customer's current one.
func (cust *Customer) IsOutdated(a Admission) bool {
	return cust.boundFor(a) > cust.boundFor(Admission{Checked: cust.Now()})
}
