package invoicecheck

import "slices"

// Ask records a request under one of the plans of Offer. at is on the agent's clock.
func (cust *Customer) Ask(at int64, plan int) {
	if cust.asked == nil {
		cust.asked = map[int]int64{}
	}
	cust.asked[plan] = max(cust.asked[plan], at)
	limit := cust.plans[plan]
	cust.peak = max(cust.peak, limit)
	cust.notePlan(limit)
}

// HasPlan reports whether a booked request has chosen a plan.
func (cust *Customer) HasPlan() bool { return cust.newest != 0 }

// ForgetPlan records that the customer's account was deleted.
func (cust *Customer) ForgetPlan() { cust.newest = 0 }

// IsIdle reports whether a customer has no record, no use and no closed period.
func (s *Statement) IsIdle() bool {
	return !s.HasRecord && s.Used == 0 && s.Running.Charged == 0 && len(s.Closed) == 0
}

// checkPlan checks that the plan was not chosen by a request older than the newest booked one.
func (cust *Customer) checkPlan(s *Statement) {
	askedAt := cust.asked[slices.Index(cust.plans, s.Running.Limit)]
	if s.ByPlan && cust.erasedAt == 0 && askedAt < cust.newest {
		cust.fail("Plan", "the limit is %v, last asked for at %v, although a request of %v is booked",
			tokens(s.Running.Limit), Date(askedAt), Date(cust.newest))
	}
}
