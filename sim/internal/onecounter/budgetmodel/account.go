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
	temporary map[string]int64
	record    record
	// hadTopUp and hadUsedImport outlast the record, as the ids of top-ups do.
	hadTopUp, hadUsedImport bool

	// used counts against the limit. It excludes what the balance has paid.
	used    int64
	balance int64
	// held is the estimates of the open reservations, if the rule has periods.
	held  int64
	seats bookkeeper.Seats
	// periods ends with the running one.
	periods []Period
	metered int64
	open    *reservation
	margin  margin
}

// Period is a row of the export.
type Period struct{ Charged, FromBalance int64 }

// NewAccount returns the account of a new customer. It follows later edits of the rule.
func NewAccount(rule *Rule) *Account {
	return &Account{rule: rule, plan: Pro, temporary: map[string]int64{}, periods: []Period{{}}}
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
func (a *Account) Limit() int64 {
	if a.record.hasLimit {
		return a.record.limit
	}
	return a.limitOf(a.plan)
}

func (a *Account) limitOf(plan string) int64 {
	if n, ok := a.temporary[plan]; ok {
		return n
	}
	return a.rule.limitOf(plan)
}

// IsSuspended reports whether all requests are denied, whatever the custom limit and the balance are.
func (a *Account) IsSuspended() bool {
	if a.blocked {
		return true
	}
	if n, ok := a.temporary[a.plan]; ok {
		return n == 0
	}
	return a.rule.Plans && a.rule.limitOf(a.plan) == 0
}

func (a *Account) leftOfLimit() int64 { return max(0, a.Limit()-a.used) }

// Left returns what a patient customer must get.
func (a *Account) Left() int64 {
	if a.IsSuspended() {
		return 0
	}
	return max(0, a.leftOfLimit()+a.balance-a.held)
}

// LeftOnSmallestPlan is Left for a customer whose plan no request has named yet. Regions hold their parts of this.
func (a *Account) LeftOnSmallestPlan() int64 {
	other := *a
	other.SwitchPlan()
	if !a.rule.Plans || other.IsSuspended() {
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

func (a *Account) running() *Period { return &a.periods[len(a.periods)-1] }

// charge takes from the limit first, and then from the balance. Only a prepaid balance goes negative.
func (a *Account) charge(hits, limit int64) {
	included := min(hits, max(0, limit-a.used))
	paid := min(a.balance, hits-included)
	if a.rule.Algorithm == Prepaid && a.record.exists {
		paid = hits
	}
	a.used += hits - paid
	a.balance -= paid
	a.running().Charged += hits
	a.running().FromBalance += paid
	a.seats.Serve(hits, limit)
	a.restate()
	if a.open != nil {
		a.open.paidSince += paid
	}
	if paid == 0 && !a.rule.HasPeriods() { // see docs/reference/billing.md#reservations-and-refunds
		a.running().FromBalance = 0
	}
}

// EndMonth closes the running period, if it follows the calendar.
func (a *Account) EndMonth() {
	if a.rule.HasPeriods() && !a.record.hasAnchor {
		a.closePeriod()
	}
}

func (a *Account) closePeriod() {
	a.used = 0
	a.seats = bookkeeper.Seats{}
	a.margin.endPeriod()
	a.periods = append(a.periods, Period{})
}

// Periods returns the rows of the export that are not empty, oldest first, if the rule has periods.
func (a *Account) Periods() []Period {
	return slices.DeleteFunc(slices.Clone(a.periods), func(p Period) bool { return p == Period{} })
}

// Metered returns the total of the customer's meter, in all periods.
func (a *Account) Metered() int64 { return a.metered }
