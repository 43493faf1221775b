package decider

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A gateway may report costs after the work although its rules do not say so (spent.go). If a budget denied such a cost
// for free, it would keep its last 300 for ever: each probe would pass, and each cost of 700 would be denied. So the
// denial uses up those 300, and the next probe is denied.
//
// That is a guess, which must not cost the customer money. So the rest is forfeited, and reaches no invoice. That
// admits nothing, so it needs no allowance. A customer with a balance is spared, because their next requests would be
// paid from it. The store must answer, because the in-memory fallback may not know the balance.

// forfeitOf returns the charge that forfeits what is left of a budget, if that was too small for a cost which may be
// spent.
func (t *task) forfeitOf(it *item) (q question, isDue bool) {
	q = *it.question
	q.ask.Cost = it.restToUseUp()
	q.ask.Debt = 0
	q.ask.Settle = true
	q.treatment = usage.Capped
	q.hold.until = usage.Forfeit
	return q, q.ask.Cost > 0 && !t.req.Reserves && !t.req.Waits
}

func (q *question) isForfeit() bool { return q.hold.until == usage.Forfeit }

// restToUseUp returns what is forfeited of an item: all the whole hits that are left.
func (it *item) restToUseUp() quota.Tokens {
	if !it.budget || it.after || it.count.charged || !it.mayBeSpent() {
		return 0
	}
	ac := it.account
	if ac.shadow || ac.Alone || ac.Unready || ac.Terms.Balance > 0 {
		return 0
	}
	denies := it.over() || it.count.tooLargeItem() == it
	if !denies || it.ask.Cost <= ac.left() {
		return 0
	}
	rest := ac.left()
	return rest - rest%it.limit.Cost(quota.Token)
}
