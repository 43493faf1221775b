package invoicecheck

import (
	"slices"

	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// A customer's limit follows from what the company has done: its rules, its changes of the record, and the plans that
// its requests name. The export is compared with that, and can raise no bound.

// Offer records the limit of each plan in the present rules. An account without any, such as a meter, has no bound.
func (cust *Customer) Offer(plans ...int64) {
	cust.plans = plans
	if len(cust.ceilings) == 0 && len(plans) > 0 { // what a region assumes of a customer whom it does not know
		cust.peak = slices.Min(plans)
		cust.ceilings = []ceiling{{limit: cust.peak}}
	}
}

// SetCustomLimit records a committed change of the customer's record.
func (cust *Customer) SetCustomLimit(limit int64) { cust.custom = &limit }

// RemoveCustomLimit puts the customer back on their plan.
func (cust *Customer) RemoveCustomLimit() { cust.custom = nil }

// Terms returns what the customer is granted now.
func (cust *Customer) Terms() bookkeeper.Terms {
	t := bookkeeper.Terms{Custom: cust.custom}
	if len(cust.plans) > 0 {
		t.Rule = slices.Min(cust.plans)
	}
	return t
}

// limitIn returns the limit of an account. The statement only says which of the offered plans the requests have chosen,
// which checkPlan verifies. If it names none, the smallest counts.
func (cust *Customer) limitIn(s *Statement) int64 {
	if slices.Contains(cust.plans, s.Running.Limit) {
		return cust.Terms().LimitOf(s.Running.Limit)
	}
	return cust.Terms().LimitOf(0)
}

// checkLimit checks the limit that a statement shows.
func (cust *Customer) checkLimit(s *Statement) {
	awaitsPlan := s.ByPlan && s.Running.Limit == 0 && cust.custom == nil
	if s.Uncounted || awaitsPlan || len(cust.plans) == 0 {
		return
	}
	if want := cust.limitIn(s); s.Running.Limit != want {
		cust.fail("Limit", "the limit is %v, and should be %v; the plans have %v to %v",
			tokens(s.Running.Limit), tokens(want), tokens(slices.Min(cust.plans)), tokens(slices.Max(cust.plans)))
	}
}

// Left returns what an account has left of its limit and its balance, after its last Export.
func (cust *Customer) Left(account string) int64 {
	s := cust.accounts[account]
	return s.account().Left(cust.limitIn(&s))
}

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

// Command records a committed command that sets one of the plans of Offer.
func (cust *Customer) Command(now int64, plan int) {
	cust.Ask(now, plan)
	cust.command = command{plan: cust.plans[plan], at: now}
}

// HasPlan reports whether a booked request has chosen a plan.
func (cust *Customer) HasPlan() bool { return cust.newest != 0 }

// ForgetPlan records that the customer's account was deleted.
func (cust *Customer) ForgetPlan() { cust.newest = 0 }

// IsIdle reports whether a customer has no record, no use and no closed period.
func (s *Statement) IsIdle() bool {
	return !s.HasRecord && s.Used+s.Held == 0 && s.Running.Charged == 0 && len(s.Closed) == 0
}

// checkPlan checks that the plan was not chosen by a request older than the newest booked one.
func (cust *Customer) checkPlan(s *Statement) {
	askedAt := cust.asked[slices.Index(cust.plans, s.Running.Limit)]
	if s.ByPlan && cust.erasedAt == 0 && askedAt < cust.newest {
		cust.fail("Plan", "the limit is %v, last asked for at %v, although a request of %v is booked",
			tokens(s.Running.Limit), Date(askedAt), Date(cust.newest))
	}
}
