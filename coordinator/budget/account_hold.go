package budget

import "github.com/quorate/quorate/coordinator/quota"

// A held amount lowers what a customer has left, and nothing else: no balance pays it, and no invoice has it.

// heldAt returns what is held of an account now.
func (a *account) heldAt(t *accountContext) quota.Tokens {
	c := a.customerOrZero()
	if c.Doubtful == 0 || a.periodHasEnded(t) {
		return 0
	}
	return min(c.Doubtful, c.coveredIn(a.period.Start)) // a refund may have lowered the latter
}

// withHolds returns the usage and the balance that the account would have now, if what is held were charged under a
// plan.
func (a *account) withHolds(t *accountContext, chosen quota.Tokens) (used, balance quota.Tokens) {
	used = a.usedAt(t)
	balance = a.customerOrZero().Balance
	held := a.heldAt(t)
	if held == 0 {
		return used, balance
	}
	part := a.balancePart(chosen, used, held)
	return add(used, held-part), add(balance, -part)
}
