package invoicecheck

import "slices"

// A customer's limit follows from what the company has done: its rules, its changes of the record, and the plans that
// its requests name. The export is compared with that, and can raise no bound.

// Offer records the limit of each plan in the present rules. An account without any, such as a meter, has no bound.
func (b *Buyer) Offer(plans ...int64) {
	b.plans = plans
	if len(b.ceilings) == 0 && len(plans) > 0 { // what a region assumes of a customer whom it does not know
		b.peak = slices.Min(plans)
		b.ceilings = []ceiling{{limit: b.peak}}
	}
}

// SetCustomLimit records a committed change of the customer's record.
func (b *Buyer) SetCustomLimit(limit int64) { b.custom = &limit }

// RemoveCustomLimit puts the customer back on their plan.
func (b *Buyer) RemoveCustomLimit() { b.custom = nil }

// limitIn returns the limit of an account. The statement only says which of the offered plans the requests have chosen,
// which checkPlan verifies. If it names none, the smallest counts.
func (b *Buyer) limitIn(s *Statement) int64 {
	switch {
	case b.custom != nil:
		return *b.custom
	case len(b.plans) == 0:
		return 0
	case slices.Contains(b.plans, s.Running.Limit):
		return s.Running.Limit
	}
	return slices.Min(b.plans)
}

// checkLimit checks the limit that a statement shows.
func (b *Buyer) checkLimit(s *Statement) {
	awaitsPlan := s.ByPlan && s.Running.Limit == 0 && b.custom == nil
	if s.Uncounted || awaitsPlan || len(b.plans) == 0 {
		return
	}
	if want := b.limitIn(s); s.Running.Limit != want {
		b.fail("Limit", "the limit is %v, and should be %v; the plans have %v to %v",
			tokens(s.Running.Limit), tokens(want), tokens(slices.Min(b.plans)), tokens(slices.Max(b.plans)))
	}
}

// Left returns what an account has left of its limit and its balance, after its last Export.
func (b *Buyer) Left(account string) int64 {
	s := b.accounts[account]
	return max(0, b.limitIn(&s)-s.Used) + s.Balance
}
