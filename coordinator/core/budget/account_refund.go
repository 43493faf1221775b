package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A refund names the time of its charge. That charge is in the period of that time, or in a later one if it was booked
// late. So the refund goes to the first of these periods that has something left:
//
//   - A closed period never changes, so there it is a correction: it goes to the balance as far as that period was not
//     included in the plan, and frees no quota in the running period.
//   - In the running period it lowers what is charged, and the customer can spend that again.
//
// For example, a customer reserves 300 on 31 January, of which the limit covers 200 and the balance pays 100. On
// 1 February, 250 are refunded. January's invoice stays at 300, February's shows a correction of 250 for January, and
// the balance gets its 100 back. A day earlier, the same refund would have lowered January's invoice to 50.
//
// A refund skips the charges that the timeline knows to be later than its own (account_refund_timeline.go). The rest
// waits for its charge to be booked (Pending). If that never happens, or the charge's period is no longer kept, the
// running period reports the rest as unplaced. An account without periods has neither a timeline nor such a report.
// Only totals are checked here, not single charges, and a refund has no event of its own.

// Correction is a credit note: the sum of the refunds that arrived in one period for the charges of a closed one.
type Correction struct {
	// Of is the closed period, and In the start of the one in which the refunds came.
	Of rules.Window `json:"of"`
	In quota.Micros `json:"in_us"`
	// Refunded is never more than was charged in the closed period, in all its corrections together. ToBalance is the
	// part of it that the balance has got back, and never more than that period's excess.
	Refunded  quota.Tokens `json:"refunded"`
	ToBalance quota.Tokens `json:"to_balance,omitempty"`
}

// CorrectionsIn returns the corrections that came in a period.
func (c *Customer) CorrectionsIn(p Period) (all []Correction) {
	for _, x := range c.Corrections {
		if x.In == p.Start {
			all = append(all, x)
		}
	}
	return all
}

// refund books a refund: e.Net is negative, and e.Made is the time of the original charge. The caller books each entry
// only once. The part that finds no charge waits for one.
func (a *account) refund(t *accountContext, e usage.Entry) []Event {
	events := a.prepare(t, a.withoutOtherPlan(e))
	a.expireRefunds(t, t.now)

	t.version.placeOrAwait(t, a, Pending{Made: e.Made, Tokens: -e.Net, Until: t.now + shortestRefundWait})
	return append(events, a.checkThresholds(t)...)
}

// placeOrAwait places a new refund, and queues the part that finds no charge. That part is queued before the timeline
// grows, because a full timeline keeps later charges apart only from the refunds that wait.
func (newestVersion) placeOrAwait(t *accountContext, a *account, refund Pending) {
	placed := a.cancelCharges(t, refund.Made, refund.Tokens)
	refund.Tokens -= placed
	a.awaitCharge(refund)
	a.addToTimeline(Stretch{From: refund.Made, To: refund.Made, Net: -placed})
}

// placeRefund takes amount off the charges made at or before made, and returns the part that found no charge. Call
// advance first.
func (a *account) placeRefund(t *accountContext, made quota.Micros, amount quota.Tokens) (unplaced quota.Tokens) {
	placed := a.cancelCharges(t, made, amount)
	a.addToTimeline(Stretch{From: made, To: made, Net: -placed})
	return amount - placed
}

// cancelCharges takes up to amount off the charges made at or before made. The caller adds the result to the timeline.
func (a *account) cancelCharges(t *accountContext, made quota.Micros, amount quota.Tokens) (placed quota.Tokens) {
	balanceBefore := a.customerOrZero().Balance
	a.recallPayments(made, amount)
	likely, fallback := a.closedPeriodsFor(made)
	charged := a.sums.add(a.runningCharges(), a.closedCharges(slices.Concat(likely, fallback)))
	refundable := max(0, charged-a.madeAfter(made))
	if charged > maxSum/2 { // both sums may have stopped, and the doubt goes in the customer's favour
		refundable = charged
	}
	placed = min(amount, refundable)

	remaining := placed
	for _, p := range likely {
		remaining -= a.correct(t, p, made, remaining)
	}
	remaining -= a.refundRunning(t, made, remaining)
	for _, p := range slices.Backward(fallback) {
		remaining -= a.correct(t, p, made, remaining)
	}

	a.restate()
	returned := a.customerOrZero().Balance - balanceBefore
	a.cancelPayments(made, returned)
	a.collectMissing(made, returned)
	return placed
}

// runningCharges returns what the running period has charged. Without periods, that is what has not refilled yet.
func (a *account) runningCharges() quota.Tokens {
	if !a.hasPeriod() {
		return a.sums.add(a.used, a.customerOrZero().Paid)
	}
	return max(0, a.sums.of(a.period.TotalCharged()))
}

// closedCharges returns what some closed periods have charged, less their corrections.
func (a *account) closedCharges(closed []Period) (sum quota.Tokens) {
	for _, p := range closed {
		sum = a.sums.add(sum, max(0, a.customer.uncorrected(a.sums.withoutCarry(p)).Charged))
	}
	return sum
}

// refundRunning takes a refund off the running period, up to that period's charges, and returns the amount taken. If a
// reset has cleared the original usage, the refund frees later usage, which favours the customer.
func (a *account) refundRunning(t *accountContext, made quota.Micros, refund quota.Tokens) quota.Tokens {
	refund = min(refund, a.runningCharges())
	covered := a.customerOrZero().refundLate(a.sums, a.sums.withoutCarry(a.period.Period), made, refund)
	t.version.addToPeriod(&a.period.Period, -covered, 0)
	a.bill(t, a.chosen, covered-refund)
	return refund
}

// closedPeriodsFor returns the closed periods for the refund of a charge. likely are those that may have the charge.
// The refund goes to the fallback periods only when these and the running one have nothing left. Those are:
//
//   - the other months of a prepaid budget, which only divide its export;
//   - the closed periods after one that may have the charge. Say that a clock is ahead, so that January has a charge
//     dated March. A refund for February then corrects January first. When the refund of that charge comes, January
//     has too little left, and February still has what the first refund was for.
func (a *account) closedPeriodsFor(made quota.Micros) (likely, fallback []Period) {
	if !a.hasPeriod() {
		return nil, nil
	}
	for _, p := range a.customerOrZero().Closed {
		switch {
		case p.mayHave(made):
			likely = append(likely, p)
		case a.isPrepaid() || len(likely) > 0:
			fallback = append(fallback, p)
		}
	}
	return likely, fallback
}

// uncorrected returns a closed period less its corrections.
func (c *Customer) uncorrected(p Period) Period {
	for _, x := range c.Corrections {
		if x.Of == p.Window {
			p.Charged -= x.Refunded
			p.Paid -= x.ToBalance
		}
	}
	return p
}

// correct records a refund as a correction of the closed period p, up to its uncorrected charges. It returns the amount
// recorded.
func (a *account) correct(t *accountContext, p Period, made quota.Micros, refund quota.Tokens) quota.Tokens {
	c := a.customer
	invoiced := a.creditableOverage(t, p)
	p = c.uncorrected(a.sums.withoutCarry(p))
	refund = min(refund, p.Charged)
	if refund <= 0 {
		return 0
	}
	covered := c.refundLate(a.sums, p, made, refund)
	toBalance := max(0, min(refund-covered, a.sums.add(p.Paid, invoiced)))
	c.Balance = a.sums.add(c.Balance, toBalance)
	c.addCorrection(Correction{Of: p.Window, In: a.period.Start, Refunded: refund, ToBalance: toBalance})
	return refund
}

// creditableOverage returns the overage of a closed period that a correction turns into credit, since its invoice
// stands. That includes late usage which was too much for the period, and went into a later one. A meter has no
// balance, and nobody invoices the overshoot of a plain limit.
func (a *account) creditableOverage(t *accountContext, p Period) quota.Tokens {
	isMeter := a.limit != nil && a.limit.IsMeter()
	if !p.HasStatement || isMeter || a.isPrepaid() || !a.isBilled(t) {
		return 0
	}
	return a.sums.add(a.sums.of(p.TotalOverage()), a.customer.uncoveredAfter(a.sums, p))
}

func (c *Customer) addCorrection(x Correction) {
	c.Corrections = slices.Clone(c.Corrections) // copies of the customer share the list
	for i := range c.Corrections {
		if same := &c.Corrections[i]; same.Of == x.Of && same.In == x.In {
			same.Refunded += x.Refunded
			same.ToBalance += x.ToBalance
			return
		}
	}
	c.Corrections = append(c.Corrections, x)
}

// Two kinds of deduction may have to wait before they can be applied.
//
// A refund can arrive before its charge, which may still be in another agent's memory. It then waits in
// Customer.Waiting, and is retried after each charge. Meanwhile, and for good once it has expired, exports report it as
// unplaced. The leader cannot know whether an isolated agent still has the charge, so a refund expires only after
// KeepUninvoiced, like a closed period.
//
// A negative top-up, such as a chargeback, can find the credit tied up in reservations. Say a customer buys 500,
// reserves 300, and the 500 are reversed. The balance has only 200, so 300 wait in Customer.Missing. If 250 of the
// reservation are refunded, they repay that, and the balance stays 0.

// shortestRefundWait is how long a refund waits for its charge at any cluster version. Pending.Until is its end.
const shortestRefundWait = 24 * 3600 * quota.Second

// keptPending bounds a list of Pending. Beyond it, the two closest in time are merged, and keep the later times.
const keptPending = 16

// Pending is a deduction that waits. It applies only to requests made at or before Made.
type Pending struct {
	Made   quota.Micros `json:"made_us"`
	Tokens quota.Tokens `json:"tokens"`
	// Until is the earliest time at which a refund expires. It is 0 for a negative top-up, which does not expire.
	Until quota.Micros `json:"until_us,omitempty"`
}

func (p Pending) invalid() bool { return isNoSum(1, p.Tokens) || p.Made < 0 || p.Until < 0 }

// withPending inserts p into a copy of a list that is sorted by Made.
func (r sumRange) withPending(all []Pending, p Pending) []Pending {
	i, _ := slices.BinarySearchFunc(all, p, func(x, y Pending) int { return cmp.Compare(x.Made, y.Made) })
	all = slices.Insert(slices.Clone(all), i, p)
	if len(all) <= keptPending {
		return all
	}
	i = indexOfMin(len(all)-1, func(i int) quota.Micros { return all[i+1].Made - all[i].Made })
	all[i+1].Tokens = r.add(all[i+1].Tokens, all[i].Tokens)
	all[i+1].Until = max(all[i+1].Until, all[i].Until)
	return slices.Delete(all, i, i+1)
}

// awaitCharge queues a refund until its charge is booked. It ignores an amount of 0.
func (a *account) awaitCharge(refund Pending) {
	if refund.Tokens > 0 {
		a.ensureCustomer().Waiting = a.sums.withPending(a.customerOrZero().Waiting, refund)
	}
}

// retryRefunds retries the waiting refunds after a charge with the request time charged. An account without periods has
// no timeline, so it compares only that time.
func (a *account) retryRefunds(t *accountContext, charged quota.Micros) {
	if len(a.customerOrZero().Waiting) == 0 {
		return
	}
	var left []Pending // copies of the customer share the list
	for _, p := range a.customer.Waiting {
		if a.hasPeriod() || charged <= p.Made {
			p.Tokens = a.placeRefund(t, p.Made, p.Tokens)
		}
		if p.Tokens > 0 {
			left = append(left, p)
		}
	}
	a.customer.Waiting = left
}

// expireRefunds ends the wait of the refunds that have expired at some time. They stay unplaced in the running period.
func (a *account) expireRefunds(t *accountContext, at quota.Micros) {
	cutoff := t.version.refundCutoff(t, a, at)
	if !a.hasRefundsDueBy(cutoff) {
		return
	}
	c := a.customer
	c.Unplaced = a.unplacedAt(cutoff)
	c.Waiting = slices.DeleteFunc(slices.Clone(c.Waiting), func(p Pending) bool { return p.Until <= cutoff })
}

func (a *account) hasRefundsDueBy(at quota.Micros) bool {
	return slices.ContainsFunc(a.customerOrZero().Waiting, func(p Pending) bool { return p.Until <= at })
}

// refundWait returns how long a refund waits for its charge.
func (newestVersion) refundWait() quota.Micros { return KeepUninvoiced }

// refundCutoff returns the latest Pending.Until that has expired at some time.
func (v newestVersion) refundCutoff(_ *accountContext, _ *account, at quota.Micros) quota.Micros {
	return at - v.refundWait() + shortestRefundWait
}

// unplacedAt returns the refunds that have expired since the running period began, and those that are due by some time.
func (a *account) unplacedAt(at quota.Micros) quota.Tokens {
	if !a.hasPeriod() {
		return 0
	}
	sum := a.customerOrZero().Unplaced
	for _, p := range a.customerOrZero().Waiting {
		if p.Until <= at {
			sum = a.sums.add(sum, p.Tokens)
		}
	}
	return sum
}

// collectMissing is called when a refund has returned tokens to the balance. They repay the negative top-ups that came
// after the refunded request.
func (a *account) collectMissing(made quota.Micros, returned quota.Tokens) {
	c := a.customerOrZero()
	returned = min(returned, c.Balance) // an overdrawn balance comes first
	if len(c.Missing) == 0 || returned <= 0 {
		return
	}
	var left []Pending
	for _, p := range c.Missing {
		if made <= p.Made {
			taken := min(returned, p.Tokens)
			returned -= taken
			p.Tokens -= taken
			c.Balance -= taken
		}
		if p.Tokens > 0 {
			left = append(left, p)
		}
	}
	c.Missing = left
}
