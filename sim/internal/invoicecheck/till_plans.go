package invoicecheck

// Ask tells that a request under the plan with some limit is made, at a time of its agent's clock.
func (b *Buyer) Ask(at, limit int64) {
	if b.asked == nil {
		b.asked = map[int64]int64{}
	}
	b.asked[limit] = max(b.asked[limit], at)
	b.peak = max(b.peak, limit)
	b.notePlan(limit)
}

// HasPlan reports whether a request is booked that has chosen a plan.
func (b *Buyer) HasPlan() bool { return b.newest != 0 }

// ForgetPlan tells that the customer's account is deleted.
func (b *Buyer) ForgetPlan() { b.newest = 0 }

// IsIdle reports whether a customer has no record, no use and no closed period.
func (s *Statement) IsIdle() bool {
	return !s.HasRecord && s.Used == 0 && s.Running.Charged == 0 && len(s.Closed) == 0
}

// checkPlan checks that no request has chosen the limit which is older than one that is booked.
func (b *Buyer) checkPlan(s *Statement) {
	if s.ByPlan && b.erasedAt == 0 && b.asked[s.Running.Limit] < b.newest {
		b.fail("Plan", "the limit is %d, last asked for at %d, although a request of %d is booked",
			s.Running.Limit, b.asked[s.Running.Limit], b.newest)
	}
}
