package invoicecheck

import "slices"

// Ask records a request under one of the plans of Offer. at is on the agent's clock.
func (b *Buyer) Ask(at int64, plan int) {
	if b.asked == nil {
		b.asked = map[int]int64{}
	}
	b.asked[plan] = max(b.asked[plan], at)
	limit := b.plans[plan]
	b.peak = max(b.peak, limit)
	b.notePlan(limit)
}

// HasPlan reports whether a booked request has chosen a plan.
func (b *Buyer) HasPlan() bool { return b.newest != 0 }

// ForgetPlan records that the customer's account was deleted.
func (b *Buyer) ForgetPlan() { b.newest = 0 }

// IsIdle reports whether a customer has no record, no use and no closed period.
func (s *Statement) IsIdle() bool {
	return !s.HasRecord && s.Used == 0 && s.Running.Charged == 0 && len(s.Closed) == 0
}

// checkPlan checks that the plan was not chosen by a request older than the newest booked one.
func (b *Buyer) checkPlan(s *Statement) {
	askedAt := b.asked[slices.Index(b.plans, s.Running.Limit)]
	if s.ByPlan && b.erasedAt == 0 && askedAt < b.newest {
		b.fail("Plan", "the limit is %v, last asked for at %v, although a request of %v is booked",
			tokens(s.Running.Limit), Date(askedAt), Date(b.newest))
	}
}
