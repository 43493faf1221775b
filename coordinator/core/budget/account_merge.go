package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// When a budget is renamed, each account moves to a new key, its successor. If that key already has an account, the two
// are merged: the successor gets the usage, the holds, the balance and the record. The billing periods stay with the
// old account, so no invoice changes.
//
// For example, merging usage of 300 into a successor with 100 counts 400 against its limit, while the old key is still
// invoiced 300 and the new one 100.

// prepareMove readies an account for a key with the limit next. If that limit depends on the plan that requests name,
// the account keeps its old limit as its plan until a request names one.
func (a *account) prepareMove(t *accountContext, next *rules.Limit) {
	if a.limit != nil {
		a.refill(t)
	}
	if !next.Chosen() {
		a.setPlan(usage.PlanLimit{})
		a.statement.Newest = nil
		a.statement.Change = nil
	} else if a.limit != nil && !a.limit.Chosen() {
		a.setPlan(usage.PlanLimit{Highest: a.limit.Burst})
		a.statement.Newest = nil
		a.statement.Change = nil
	}
}

// takeForMerge removes and returns what the successor gets. If both accounts have a record, each keeps its own, with
// its balance.
func (a *account) takeForMerge(t *accountContext, successor *account) (used quota.Tokens, bought Customer) {
	a.refill(t)
	a.keepIncluded(t)
	used = a.sums.add(a.used, a.doubtfulAt(t))
	a.used = 0
	a.slots = nil
	if a.customer != nil {
		a.customer.Doubtful = 0
	}
	if a.customer != nil && (a.customer.Record == nil || successor.customerOrZero().Record == nil) {
		bought = a.customer.takePurchases()
	}
	return used, bought
}

// absorb adds the result of takeForMerge to the successor. limit must have the anchor of the record that it ends up
// with.
func (a *account) absorb(t *accountContext, used quota.Tokens, bought Customer, limit *rules.Limit) []Event {
	a.refill(t)
	a.ensureCustomer().addPurchases(a.sums, bought)
	a.setLimit(t, limit)
	events := a.rollOver(t)
	t.version.protectIncluded(t, a, used)
	a.take(used)
	a.addUsage(t, used)
	for _, refund := range bought.Waiting {
		a.awaitCharge(refund)
	}
	t.version.placeMergedRefunds(t, a)
	return events
}

// protectIncluded keeps merged usage from turning the successor's own into overage. What would no longer fit under its
// limit becomes final, as in keepIncluded. The tiers that have room stay, so that what was used under a higher limit
// still adds to a lower one.
func (newestVersion) protectIncluded(t *accountContext, a *account, merged quota.Tokens) {
	if !a.period.HasStatement || merged == 0 {
		return
	}
	a.restate()
	s := &a.statement
	taken := a.sums.add(s.Taken, merged)
	displaced := max(0, a.includedByOwnLimits(t)-s.Forgiven)
	lowestKept := len(s.Tiers)
	for i, tier := range slices.Backward(s.Tiers) {
		if tier.Limit-taken < displaced {
			break
		}
		displaced = max(0, displaced-tier.Used)
		lowestKept = i
	}
	s.Tiers = s.Tiers[lowestKept:]
	s.Taken = a.sums.add(s.Taken, displaced)
	s.Forgiven = a.sums.add(s.Forgiven, displaced)
}

// placeMergedRefunds retries the refunds that have waited in the old account. If they came while the budget was
// removed, the successor has their charges already.
func (newestVersion) placeMergedRefunds(t *accountContext, a *account) {
	if a.hasPeriod() {
		a.retryRefunds(t, 0)
	}
}

// takePurchases removes the record, the balance and the ids of top-ups, and returns them.
func (c *Customer) takePurchases() Customer {
	bought := Customer{Record: c.Record, Balance: c.Balance, Former: c.Former, Missing: c.Missing}
	c.Missing = nil
	c.Record = nil
	c.Balance = 0
	c.Former = nil
	return bought
}

// addPurchases adds the result of takePurchases. At most one of the two customers has a record.
func (c *Customer) addPurchases(sums sumRange, bought Customer) {
	ids := slices.Concat(c.topUps(), bought.topUps())
	ids = ids[max(0, len(ids)-KeptTopUps):]
	c.Balance = sums.add(c.Balance, bought.Balance)
	for _, p := range bought.Missing {
		c.Missing = sums.withPending(c.Missing, p)
	}
	if bought.Record != nil {
		c.Record = bought.Record
	}
	if c.Record == nil {
		c.Former = ids
		return
	}
	r := *c.Record
	r.TopUps = ids
	c.Record = &r
	c.Former = nil
}

// mergedRefund is how a refund under a merged account's old key is split.
type mergedRefund struct {
	made      quota.Micros // when its charge was
	toLimit   quota.Tokens // comes off the successor's usage
	toBalance quota.Tokens // returns to the successor's balance
	unplaced  quota.Tokens // has found no charge
}

// refundMerged takes a refund off the periods of the old account of a merge. The usage and credit that this frees
// belong to the successor, so pass the result to absorbRefund.
func (a *account) refundMerged(t *accountContext, e usage.Entry) (mergedRefund, []Event) {
	events := a.rollOver(t)
	before := a.sums.withoutCarry(a.period.Period)
	balanceBefore := a.customerOrZero().Balance

	refund := mergedRefund{made: e.Made}
	refund.unplaced = a.placeRefund(t, e.Made, -e.Net)
	after := a.sums.withoutCarry(a.period.Period)
	refund.toLimit = (before.Charged - before.Paid) - (after.Charged - after.Paid)
	if a.customer != nil && a.customer.Record == nil {
		refund.toBalance = a.customer.Balance - balanceBefore
		a.customer.Balance = balanceBefore
	}
	return refund, events
}

// absorbRefund gives the successor what refundMerged has freed. None of it repays Customer.Missing, which favours the
// customer.
func (a *account) absorbRefund(t *accountContext, refund mergedRefund) []Event {
	events := a.advance(t)
	// The refund of a charge from an earlier period frees no quota in this one.
	if refund.made >= a.period.Start {
		a.take(a.addUsage(t, -refund.toLimit))
	}
	if refund.toBalance > 0 {
		c := a.ensureCustomer()
		c.Balance = a.sums.add(c.Balance, refund.toBalance)
	}
	return events
}
