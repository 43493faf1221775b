package budget

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
)

func (a *account) plan() planLimit { return planLimit{highest: a.chosen, lowest: a.lowestPlan} }

func (a *account) setPlan(p planLimit) {
	a.chosen = p.highest
	a.lowestPlan = p.lowest
}

// safePlan returns the plan limit that the customer has at least.
func (a *account) safePlan() quota.Tokens { return cmp.Or(a.lowestPlan, a.chosen) }

// grantableAt returns what the regions' allowances may add up to. It is leftAt, unless the plan is in doubt.
func (a *account) grantableAt(t *accountContext) quota.Tokens {
	return leftOf(a.capacityUnder(a.safePlan()).Burst, a.usedAt(t), a.customerOrZero().Balance)
}

// followPlan gives the account's plan the limit that it has after an edit. A token bucket refills at the old rate until
// now. Call rollOver first.
func (a *account) followPlan(t *accountContext, p planLimit) {
	if p.highest != a.chosen && !a.inFixedWindows() {
		a.refill(t)
	}
	a.setPlan(p)
}
