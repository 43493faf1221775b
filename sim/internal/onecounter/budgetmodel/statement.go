package budgetmodel

import "github.com/quorate/quorate/sim/check/bookkeeper"

// In a fixed window, the balance pays only what the period's limits do not include, in whatever order things happen.
// The model assumes the least that a customer is promised. If they have had a higher limit, the books may include more,
// and the margin has the credit that this can save.

// restate has the balance pay the excess of the running period.
func (a *Account) restate() {
	if a.rule.Algorithm != FixedWindow {
		return
	}
	a.books.Restate(a.seats.Entitlement(a.Limit()))
	atHighest := a.books
	atHighest.Restate(max(0, a.margin.peakLimit-a.seats.Imported) + a.margin.mostForgiven)
	a.margin.savedNow = max(a.margin.savedNow, a.books.Paid-atHighest.Paid)
}

// reset starts the limit again. What was included stays so.
func (a *Account) reset() {
	charged := a.books.Charged
	a.margin.mostForgiven = min(charged, a.margin.mostForgiven+a.margin.peakLimit)
	a.seats = bookkeeper.Seats{Forgiven: min(charged, a.seats.Entitlement(a.Limit()))}
	a.books.Used = 0
}

// CreditInDoubt returns by how much the balance can be higher than the model's, and a period's payment differ.
func (a *Account) CreditInDoubt() int64 { return a.margin.savedBefore + a.margin.savedNow }

// recyclable returns how much more than Left a customer can spend bit by bit. While a higher limit of the period has
// room, what the balance pays returns to it.
func (a *Account) recyclable() int64 {
	if a.rule.Algorithm != FixedWindow || a.books.Balance+a.CreditInDoubt() == 0 {
		return 0
	}
	return max(0, a.margin.peakLimit-max(a.books.Used, a.Limit()))
}
