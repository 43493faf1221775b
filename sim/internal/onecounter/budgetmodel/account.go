package budgetmodel

import (
	"slices"

	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// Account is one customer's counter.
type Account struct {
	rule    *Rule
	plan    string
	blocked bool
	// temporary has the temporary limits by plan, because each belongs to one descriptor.
	temporary bookkeeper.TemporaryLimits
	record    record
	// hadTopUp and hadUsedImport outlast the record, as the ids of top-ups do.
	hadTopUp, hadUsedImport bool

	// books holds the estimates of the open reservations, if the rule has periods.
	books   bookkeeper.Account
	seats   bookkeeper.Seats
	closed  []Period
	metered int64
	open    *reservation
	margin  margin
}

// Period is a row of the export.
type Period struct{ Charged, FromBalance int64 }

// NewAccount returns the account of a new customer. It follows later edits of the rule.
func NewAccount(rule *Rule) *Account {
	return &Account{rule: rule, plan: Pro, temporary: bookkeeper.TemporaryLimits{}}
}

// Plan returns the plan that the customer's requests name.
func (a *Account) Plan() string { return a.plan }

// SwitchPlan moves the customer to the other plan.
func (a *Account) SwitchPlan() {
	if a.plan == Pro {
		a.plan = Free
	} else {
		a.plan = Pro
	}
}

// Limit returns what the customer's plan includes: see "Precedence" in docs/reference/rule-keys.md.
func (a *Account) Limit() int64 { return a.record.CustomOr(a.limitOf(a.plan)) }

func (a *Account) limitOf(plan string) int64 {
	return a.temporary.LimitOf(bookkeeper.Plan{Name: plan, Limit: a.rule.limitOf(plan)})
}

// IsSuspended reports whether all requests are denied, whatever the custom limit and the balance are.
func (a *Account) IsSuspended() bool {
	if a.blocked {
		return true
	}
	n, isTemporary := a.temporary[a.plan]
	return isTemporary && n == 0
}

// Left returns what a patient customer must get.
func (a *Account) Left() int64 {
	if a.IsSuspended() {
		return 0
	}
	return a.books.Left(a.Limit())
}

// LeftOnSmallestPlan is Left for a customer whose plan no request has named yet. Regions hold their parts of this.
func (a *Account) LeftOnSmallestPlan() int64 {
	other := *a
	other.SwitchPlan()
	if !a.rule.Plans || other.IsSuspended() || other.limitOf(other.plan) == 0 {
		return a.Left()
	}
	return min(a.Left(), other.Left())
}

// Use counts a plain check that a region has admitted.
func (a *Account) Use(region string, hits int64) {
	a.margin.noteUsage(region)
	a.charge(hits, a.Limit())
	if a.rule.Metered {
		a.metered += hits
	}
}

func (a *Account) running() Period {
	return Period{Charged: a.books.Charged, FromBalance: a.books.Paid}
}

func (a *Account) charge(hits, limit int64) {
	paid := hits
	if a.rule.Algorithm == Prepaid && a.record.exists {
		a.books.Prepay(hits)
	} else {
		paid = a.books.Charge(hits, limit)
	}
	a.seats.Serve(hits, limit)
	a.restate()
	if a.open != nil {
		a.open.paidSince += paid
	}
	if paid == 0 && !a.rule.HasPeriods() { // see docs/reference/billing.md#reservations-and-refunds
		a.books.Paid = 0
	}
}

// EndMonth closes the running period, if it follows the calendar.
func (a *Account) EndMonth() {
	if a.rule.HasPeriods() && !a.record.hasAnchor {
		a.closePeriod()
	}
}

func (a *Account) closePeriod() {
	a.closed = append(a.closed, a.running())
	a.books.Close()
	a.seats = bookkeeper.Seats{}
	a.margin.endPeriod()
}

// Periods returns the rows of the export that are not empty, oldest first, if the rule has periods.
func (a *Account) Periods() []Period {
	all := append(slices.Clone(a.closed), a.running())
	return slices.DeleteFunc(all, func(p Period) bool { return p == Period{} })
}

// Metered returns the total of the customer's meter, in all periods.
func (a *Account) Metered() int64 { return a.metered }
