package invoicecheck

import (
	"cmp"
	"maps"
	"slices"
)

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
	// counted is how much of admitted counts against the limit of each scope.
	counted map[limitScope]int64
	moves
	fallbacks
	// unnamed sums the refunds without a reservation, which can count in any later span.
	unnamed int64
	// lost sums the costs that faults may have dropped in this span. They can be spent again.
	lost int64
	// outdated sums what regions have admitted in this span from a strict allowance that predates a lower limit. The books
	// may have capped it already, and left the remainder to another region.
	outdated int64
	// unpaid sums the costs that no balance may have paid. They were booked without a rule, or after a restore had lost
	// the first top-up.
	unpaid int64
	// peak is the highest limit so far. funds sums all top-ups, including those lost in a restore.
	peak, funds int64
	// ceilings is the history that a Moment indexes.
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
		cust.fallbacks = fallbacks{}
		cust.refunded = 0
		cust.resets = 0
		cust.lost = 0
		cust.outdated = 0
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

// Admission is a cost that a region has admitted for a key.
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
	// By is set for a local-first budget.
	By *Admitter
}

// Admit checks an admission.
func (cust *Customer) Admit(a Admission) {
	if a.Span != cust.span {
		return
	}
	t := cust.scopeOf(a.Key, a.Region)
	cust.admitted += a.Cost
	if a.By != nil && a.By.FromMemory {
		cust.admitFromMemory(t, a)
		return
	}
	if a.By != nil {
		cust.noteStoreAdmission(t, a)
	}
	cust.counted[t] += a.Cost
	spent := cust.counted[t] + cust.spentUnderMergedPlans(t)
	switch isStrict := a.Region == ""; {
	case isStrict && cust.IsOutdated(a):
		cust.outdated += a.Cost
	case isStrict:
		spent -= cust.outdated
	}
	cust.checkBound(a, spent)
}

// mostSpent returns how much may be admitted in this span, up to and including an admission.
func (cust *Customer) mostSpent(a Admission) int64 {
	return cust.boundFor(a) + cust.refunded + cust.unnamed + cust.resets*cust.peak + cust.lost
}

func (cust *Customer) checkBound(a Admission, spent int64) {
	if spent > cust.mostSpent(a) {
		cust.fail("Bound", "%v of %s are admitted and %v refunded, %v lost, with a limit and top-ups of %v, and %d resets",
			tokens(spent), a.Key, tokens(cust.refunded+cust.unnamed), tokens(cust.lost), tokens(cust.boundFor(a)), cust.resets)
	}
}

// MostFunded returns the highest limit that the customer has had, plus all their top-ups.
func (cust *Customer) MostFunded() int64 {
	return slices.Max(append([]int64{cust.peak}, cust.plans...)) + cust.funds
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

// limitScope identifies the admissions that share a limit. A strict budget has one scope across all regions and former
// names. A local-first budget has one per region.
type limitScope struct{ key, region string }

// moves tracks the edits that moved a Customer to other keys.
type moves struct {
	// firstKey maps a renamed key to the key of its scope.
	firstKey map[string]string
	// counter is the key that mergedPlans have moved to, and bookedAtMerge what each had booked in this span by then.
	counter       string
	mergedPlans   [2]string
	bookedAtMerge map[string]int64
}

func newMoves() moves { return moves{firstKey: map[string]string{}, bookedAtMerge: map[string]int64{}} }

func (m *moves) scopeOf(key, region string) limitScope {
	return limitScope{cmp.Or(m.firstKey[key], key), region}
}

// Rename records that an edit moved the customer to another key. Both keys share the limit.
func (cust *Customer) Rename(from, to string) { cust.firstKey[to] = cust.scopeOf(from, "").key }

// Move is like Rename, for books that do not reserve the former key's allowances. s is the new key's statement. Only
// booked usage carries over, not what regions have yet to report or still admit under the former key.
func (cust *Customer) Move(from, to string, s Statement) {
	unbooked := max(0, cust.admitted-s.booked())
	delete(cust.firstKey, to)
	cust.known = nil
	for t, counted := range maps.Clone(cust.counted) {
		if t == cust.scopeOf(from, t.region) {
			cust.counted[limitScope{to, t.region}] = max(0, counted-unbooked)
		}
	}
	cust.counted[limitScope{key: to}] = cust.admitted - unbooked
}

func (s *Statement) booked() int64 { return s.Used + s.Running.Paid }

// MergePlans records that an edit gave two strict plans a shared counter. exports holds their statements.
func (cust *Customer) MergePlans(plans [2]string, exports [2]Statement, counter string) {
	cust.counter = counter
	cust.mergedPlans = plans
	for i, plan := range plans {
		cust.bookedAtMerge[plan] = min(cust.counted[limitScope{key: plan}], exports[i].Running.Charged)
	}
}

// spentUnderMergedPlans returns the usage of the other merged keys that counts against t: everything except one plan's
// unbooked usage.
func (cust *Customer) spentUnderMergedPlans(t limitScope) int64 {
	spent := func(key string) int64 { return cust.counted[limitScope{key: key}] }
	first := cust.mergedPlans[0]
	second := cust.mergedPlans[1]
	switch t.key {
	case first, second:
		return spent(cust.counter)
	case cust.counter:
		return max(spent(first)+cust.bookedAtMerge[second], spent(second)+cust.bookedAtMerge[first])
	}
	return 0
}
