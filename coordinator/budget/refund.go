package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A refund names the time of its charge. That charge is in the period of that time, or in a later one if it was booked
// late. So the refund goes to the first of these periods that has something left:
//
//   - A closed period never changes, so there it is a correction: it returns what the balance had paid, and makes no
//     room in the running period.
//   - In the running period it lowers what is charged, and the customer can spend that again.
//
// It takes only what was made by its time (refund_timeline.go), and the rest waits for its charge (refund_pending.go).

// Correction is the sum of the refunds that came in one period for the reservations of a closed one.
type Correction struct {
	// Of is the closed period, and In the start of the one in which the refunds came.
	Of rules.Window `json:"of"`
	In quota.Micros `json:"in_us"`
	// Refunded is never more than was charged in the closed period, in all its corrections together. ToBalance is the
	// part of it that the balance has got back, and never more than it had paid.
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

// refund takes an amount off the charges that were made by some time, and returns the part that has found none. The
// account must have been moved to the present.
func (b *Books) refund(a *account, made quota.Micros, amount quota.Tokens) (rest quota.Tokens) {
	c := a.of()
	balance := c.Balance
	spare, closed := a.closedSince(made)
	running := max(0, a.period.Charged)
	if !a.hasPeriod() {
		running = add(a.used, c.Paid)
	}
	has := running
	for _, p := range slices.Concat(spare, closed) {
		has = add(has, max(0, c.uncorrected(p).Charged))
	}
	placed := min(amount, max(0, has-a.madeAfter(made)))

	left := placed
	for _, p := range closed {
		left -= a.correct(p, left)
	}
	running = min(left, running)
	b.bill(a, -running, a.pay(-running))
	left -= running
	for _, p := range slices.Backward(spare) {
		left -= a.correct(p, left)
	}
	a.note(Stretch{From: made, To: made, Net: -placed})
	a.collectMissing(made, c.Balance-balance)
	return amount - placed
}

// closedSince returns the closed periods that may have a charge of some time. The spare ones serve its refund only when
// these and the running one have nothing left. They are:
//
//   - the other months of a prepaid budget, which only divide its export;
//   - the closed periods after one that may have the charge. Say that a clock is ahead, so that January has a charge
//     dated March. A refund for February then corrects January first. When the refund of that charge comes, January
//     has too little left, and February still has what the first refund was for.
func (a *account) closedSince(made quota.Micros) (spare, closed []Period) {
	if !a.hasPeriod() {
		return nil, nil
	}
	for _, p := range a.of().Closed {
		switch {
		case p.mayHave(made):
			closed = append(closed, p)
		case a.isPrepaid() || len(closed) > 0:
			spare = append(spare, p)
		}
	}
	return spare, closed
}

// refundMerged is refund for an account whose use and balance were merged into an heir, while its periods stayed. The
// heir gets what the refund frees of them.
func (b *Books) refundMerged(e Entry, a *account, heir quota.Key, to *account) (rest quota.Tokens) {
	var freed, returned quota.Tokens
	b.change(e.Key, a, func() {
		b.roll(e.Key, a)
		before := a.period.Period
		balance := a.of().Balance
		rest = b.refund(a, e.Made, -e.Net)
		freed = before.Charged - before.Paid - (a.period.Charged - a.period.Paid)
		if a.customer != nil && a.customer.Record == nil {
			returned = a.customer.Balance - balance
			a.customer.Balance = balance
		}
	})
	b.change(heir, to, func() {
		b.roll(heir, to)
		b.settle(to)
		if e.Made >= to.period.Start {
			b.use(to, -freed)
		}
		if returned > 0 {
			to.own().Balance = add(to.of().Balance, returned)
		}
	})
	return rest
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

// correct makes as much of a refund a correction as a closed period has charged. It returns that part.
func (a *account) correct(p Period, refund quota.Tokens) quota.Tokens {
	c := a.customer
	p = c.uncorrected(p)
	refund = min(refund, p.Charged)
	if refund <= 0 {
		return 0
	}
	toBalance := max(0, min(refund, p.Paid))
	c.Balance = add(c.Balance, toBalance)
	c.addCorrection(Correction{Of: p.Window, In: a.period.Start, Refunded: refund, ToBalance: toBalance})
	return refund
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
