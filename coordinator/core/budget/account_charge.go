package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file books a region's reported usage into one account. Where several plans share an account, each entry names
// its plan. Entries arrive out of order, so the plan of the newest request wins, and not that of the entry booked last.

// book applies an entry, which is a charge, a refund or a hold. began is as in coverLate, and never if the entry is not
// late.
func (a *account) book(t *accountContext, e usage.Entry, began quota.Micros) []Event {
	if e.IsHold() {
		return a.hold(t, e)
	}
	if e.IsRefund() {
		return a.refund(t, e)
	}
	return a.charge(t, e, began)
}

// charge bills the cost of an entry to the running period, however late the entry comes.
func (a *account) charge(t *accountContext, e usage.Entry, began quota.Micros) []Event {
	events := a.prepare(t, a.withoutOtherPlan(e))
	a.expireRefunds(t, t.now)

	var covered quota.Tokens
	if t.version.outlastsPlan(a, e) {
		covered = a.coverLate(t, e, e.Made, max(e.Latest, e.Netted))
		a.noteOutlasting(t, e, e.Net-covered)
	} else {
		covered = a.coverLate(t, e, began, e.Latest)
		t.version.notePlan(t, a, e, e.Net-covered)
		a.noteUsage(t, e, e.Net-covered)
	}
	// Use the larger plan: the balance must not pay for usage that was included before a downgrade or an edit.
	paid := a.bill(t, max(a.chosen, e.Chosen, e.Mapped.Highest), e.Net-covered)
	t.version.notePayment(a, e, paid)
	a.restate()
	a.addToTimeline(Stretch{From: e.Made, To: max(e.Made, e.Netted), Net: e.Net})
	// An agent whose clock is ahead dates charges in the future. Note that, so that their refunds find this period.
	if a.hasPeriod() && e.Net > 0 && max(e.Made, e.Latest) > t.now {
		a.period.Latest = max(a.period.Latest, e.Made, e.Latest)
	}
	a.retryRefunds(t, e.Made)
	return append(events, a.checkThresholds(t)...)
}

// withoutOtherPlan clears the entry's plan if it differs from the account's. Plans are chosen for a whole batch before
// any of it is charged, so such an entry has already lost to a newer one.
func (a *account) withoutOtherPlan(e usage.Entry) usage.Entry {
	if e.PlanLimit() != a.plan() {
		e.Chosen = 0
		e.Plan = 0
	}
	return e
}

// prepare makes an account ready to be billed for an entry.
func (a *account) prepare(t *accountContext, e usage.Entry) []Event {
	events := a.advanceWithPlan(t, e)
	a.ensurePeriod(t)
	return append(events, a.checkThresholds(t)...)
}

// advanceWithPlan brings an account to the present under its old plan, and then lets an entry choose the plan.
func (a *account) advanceWithPlan(t *accountContext, e usage.Entry) []Event {
	events := a.advance(t)
	t.version.dateLargestPlan(a)
	a.choosePlan(t, e)
	if a.planID != a.statement.Newest.id() {
		a.refreshPlans(t)
	}
	return events
}

// choosePlan gives an account the plan of an entry, unless a newer request has chosen one, or a command overrules it.
// The time is capped at now, so that an agent whose clock is ahead cannot block later plan changes.
func (a *account) choosePlan(t *accountContext, e usage.Entry) {
	if a.statement.Change.overrules(e.Plan, e.Latest) {
		return
	}
	if e.NamesPlan() && e.Form().Replaces(e, a.hasPlan(), a.chosenAt) {
		a.chosenAt = min(e.Latest, t.now)
		t.version.notePlanChange(a, e.Plan, a.chosenAt)
		a.setPlan(e.PlanLimit())
		a.confirmPlan()
	}
}

// confirmPlan records that a request has named the plan, so that no import replaces it.
func (a *account) confirmPlan() {
	if a.customerOrZero().PlanImported {
		a.customer = a.customer.clone() // the planner chooses plans in shallow copies of accounts
		a.customer.PlanImported = false
	}
}

// bill adds a net charge under some plan to the running period. What the balance does not pay counts against the limit.
// If the balance pays 200 of 300, the period's Charged grows by 300, its Paid by 200, and the usage by 100.
func (a *account) bill(t *accountContext, chosen, net quota.Tokens) (paid quota.Tokens) {
	paid = a.payFromBalance(chosen, net)
	a.addUsage(t, net-paid)
	if a.hasPeriod() {
		t.version.addToPeriod(&a.period.Period, net, paid)
	}
	return paid
}
