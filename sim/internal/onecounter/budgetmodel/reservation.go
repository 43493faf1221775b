package budgetmodel

import "slices"

type reservation struct {
	estimate int64
	// limit is the customer's at that time.
	limit   int64
	metered bool
	// plan and planLimit are those of the request.
	plan      string
	planLimit int64
	// accountName and removals are those of the rule at that time.
	accountName string
	removals    int
	// paidSince is what the balance has paid for this and later requests.
	paidSince int64
	// claimed is what later reversals of top-ups have found missing, and take from the refund.
	claimed int64
}

// Reserve counts a reservation that a region has admitted. An earlier one is never settled.
func (a *Account) Reserve(region string, estimate int64) {
	a.margin.noteUsage(region)
	a.open = &reservation{
		estimate: estimate, limit: a.Limit(), metered: a.rule.Metered,
		plan: a.plan, planLimit: a.limitOf(a.plan),
		accountName: a.rule.accountName(), removals: len(a.rule.removedAs),
	}
	if a.rule.HasPeriods() {
		a.books.Held += estimate
	} else {
		a.charge(estimate, a.Limit())
	}
}

// IsReservationStranded reports whether the budget was renamed and then removed since the last reservation. Its
// settlement would not reach the account.
func (a *Account) IsReservationStranded() bool {
	r := a.open
	if r == nil {
		return false
	}
	return slices.ContainsFunc(a.rule.removedAs[r.removals:], func(name string) bool { return name != r.accountName })
}

// RefundDependsOnReport reports whether the balance has paid for requests before the last reservation. A refund then
// returns that first, unless it is in the same report as its reservation, and just cancels a part of it.
func (a *Account) RefundDependsOnReport() bool {
	return a.open != nil && !a.rule.HasPeriods() && a.books.Paid > a.open.paidSince
}

// Settle settles the last reservation. It does nothing if the customer has been erased since.
func (a *Account) Settle(actual int64) {
	r := a.open
	if r == nil {
		return
	}
	a.open = nil
	if r.metered {
		a.metered += actual
	}
	switch {
	case a.rule.HasPeriods():
		a.books.Held -= r.estimate
		a.margin.noteLimit(r.planLimit)
		a.charge(actual, min(r.limit, a.Limit()))
	case actual > r.estimate:
		a.charge(actual-r.estimate, a.limitForLateCost(r))
	default:
		a.refund(r, r.estimate-actual)
	}
}

// limitForLateCost returns the larger plan, if the plan or its limit has changed since the reservation.
func (a *Account) limitForLateCost(r *reservation) int64 {
	if !a.rule.Plans || a.record.Custom != nil {
		return a.Limit()
	}
	return max(a.Limit(), r.planLimit, a.limitOf(r.plan))
}

// refund returns to the balance first, where reversed top-ups collect what they have found missing.
func (a *Account) refund(r *reservation, hits int64) {
	a.books.Paid = max(a.books.Paid, min(hits, r.paidSince))
	toBalance := a.books.Refund(hits)
	claimed := min(toBalance, r.claimed)
	missing := a.books.TopUp(-claimed)
	a.noteCollected(claimed - missing)
}
