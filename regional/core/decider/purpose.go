package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
)

// classifyCosts completes a plan: it gives the cost of each budget its purpose and its treatment.
func (t *task) classifyCosts() {
	for c, q := range t.plan.all() {
		if q.budget {
			q.purpose = t.purposeOf(c, q)
			q.treatment = t.treatmentOf(c, q)
		}
	}
}

func (t *task) purposeOf(c *claim, q *question) usage.Purpose {
	switch {
	case t.req.Reserves:
		return usage.Reservation
	case t.isFinalCost(c, q):
		return usage.FinalCost
	case t.req.Accounts != nil, t.req.AfterReserve:
		return usage.Settlement
	case t.req.Settle, q.onDenial == isSpent:
		return usage.Adjustment
	}
	return usage.Admission
}

// isFinalCost reports whether a question adds the whole actual cost of a reserved call: in the place of its hold, or to
// a meter that has left the estimate out.
func (t *task) isFinalCost(c *claim, q *question) bool {
	if !t.req.Settle || !c.meter || q.ask.Cost <= 0 {
		return false
	}
	if q.hold.role == chargesFinalCost {
		return true
	}
	if t.req.Accounts == nil {
		return t.req.AfterReserve && q.limit.CountsFinal()
	}
	return slices.ContainsFunc(t.req.Accounts, func(a enforce.Account) bool { return a.Final && a.Key == q.ask.Key })
}

func (t *task) treatmentOf(c *claim, q *question) usage.Treatment {
	switch {
	case q.hold.isEnforced: // other requests are checked against its key, so that is no meter
		return usage.Uncapped
	case c.meter:
		return usage.Metered
	case c.rule.Shadow, t.inShadow: // all that is served counts
		return usage.Uncapped
	case q.limit.MaxDebt > 0, !mayOwe(q, &t.req):
		return usage.Capped
	}
	return usage.Uncapped
}

// mayOwe reports whether a limit can go into debt. One of 0 cannot, unless it is a budget that a customer's record can
// raise, or that has admitted the reservation which is now settled.
func mayOwe(q *question, req *enforce.Request) bool {
	return q.limit.Burst > 0 || q.mayBeRaised() || q.budget && req.Accounts != nil
}

// mayBeRaised reports whether a customer's record can give more than the rule does.
func (q *question) mayBeRaised() bool { return q.budget && !q.limit.IsFinal() }
