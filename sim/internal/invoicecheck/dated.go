package invoicecheck

import (
	"maps"
	"slices"
)

// checkDated checks the amounts of a step whose entries say when they were made.
func (a *Auditor) checkDated(c *customer, s *Step, ended []Period) {
	want := c.opening(s, len(ended) > 0)
	unplaced := c.last.Running.Unplaced
	for _, p := range ended {
		unplaced -= p.Unplaced
	}
	if s.After.Running.Start != c.last.Running.Start {
		c.recent = []Charge{{Net: -max(0, unplaced)}} // refunds that still wait can take the new charges
	}
	short := want.shortOf(s.Order)
	want.follow(s.Order)
	have := s.After.sheet()
	var collected int64
	if !s.Order.Removes {
		collected = c.last.Missing + short - s.After.Missing
		have.balance += collected
		if collected < 0 {
			a.fail("Fund", c, "after %+v take-backs lack %d, which is too much", s.Order, s.After.Missing)
		}
	}
	c.recent = append(c.recent, s.Charges...)
	if unplaced != 0 || s.After.Running.Unplaced != 0 {
		a.checkUnplaced(c, s, want, have, unplaced)
		return
	}
	if !have.equals(c.booked(want, s, collected)) {
		s = c.withWaitingRefundsLast(*s)
	}
	a.compare(c, s, c.booked(want, s, collected), have)
}

// withWaitingRefundsLast returns a step in the other order that is right. The part of a refund whose charge is not in
// the running period can wait, and be placed after a later charge of the same step.
func (c *customer) withWaitingRefundsLast(s Step) *Step {
	var first, last []Charge
	for _, charge := range s.Charges {
		waiting := charge
		waiting.Net = max(charge.Net, c.leftBy(charge.Made))
		if waiting.Net < 0 {
			last = append(last, waiting)
			charge.Net -= waiting.Net
		}
		first = append(first, charge)
	}
	s.Charges = slices.Concat(first, last)
	return &s
}

// booked returns a sheet with the charges of a step. Its balance includes what take-backs have collected of the
// refunds, although that pays no later charge.
func (c *customer) booked(x sheet, s *Step, collected int64) sheet {
	limit := s.After.Running.Limit
	var withheld int64
	x.corrections = maps.Clone(x.corrections)
	corrected := maps.Clone(c.corrected)
	var refunds []Charge // with what is left of them: a later batch of the step may bring their charges
	for _, charge := range s.Charges {
		switch {
		case charge.Net < 0:
			refunds = append(refunds, charge)
		case s.After.ByPlan: // a balance pays nothing that the request's own plan had room for
			x.charge(charge.Net, max(limit, charge.Plan))
		default:
			x.charge(charge.Net, limit)
		}
		balance := x.balance
		for i := range refunds {
			refunds[i].Net = -x.takeBack(&s.After, corrected, refunds[i])
		}
		taken := min(x.balance-balance, collected-withheld)
		x.balance -= taken
		withheld += taken
	}
	x.balance += withheld
	for _, refund := range refunds {
		x.charged += refund.Net // what finds no charge must be unplaced, so this fails
	}
	return x
}

// shortOf returns the part of a take-back that the balance does not have.
func (x sheet) shortOf(o Order) int64 { return max(0, -o.Amount-x.balance) }

// takeBack gives a refund to the periods that can have its charge, the oldest first. One with charges from a clock that
// is ahead may have served the refunds of those that follow it. So these have the rest.
func (x *sheet) takeBack(after *Statement, corrected map[int64]Correction, charge Charge) (unplaced int64) {
	refund := -charge.Net
	var following []Period
	for i, p := range after.Closed {
		if charge.Made < p.End || charge.Made <= after.Latest[p.Start] {
			refund -= x.correct(after.Closed, corrected, p.Start, refund)
			if following == nil {
				following = after.Closed[i+1:]
			}
		}
	}
	refund -= x.refund(refund)
	for _, p := range slices.Backward(following) {
		refund -= x.correct(after.Closed, corrected, p.Start, refund)
	}
	return refund
}

// checkUnplaced checks a step with refunds that wait for their charges. Each token must be charged, corrected or
// unplaced, and a refund must not wait while the running period has enough that was made by its time.
func (a *Auditor) checkUnplaced(c *customer, s *Step, before, after sheet, unplaced int64) {
	var net int64
	hasCause := false
	for _, charge := range s.Charges {
		net += charge.Net
		hasCause = hasCause || charge.Net < 0 && c.leftBy(charge.Made) < unplaced
	}
	grown := s.After.Running.Unplaced - unplaced
	if booked := after.owed() - before.owed() - grown; booked != net {
		a.fail("Bill", c, "of %+v the books have got %d, from %+v to %+v", s.Charges, booked, before, after)
	}
	if grown > 0 && !hasCause {
		a.fail("Bill", c, "of %+v %d are unplaced, although the period has %+v", s.Charges, grown, c.recent)
	}
	if after.funds() != before.funds() {
		a.fail("Fund", c, "after %+v and %+v there is %+v, from %+v", s.Order, s.Charges, after, before)
	}
}

// leftBy returns the running period's charges that were made by some time, less all its refunds.
func (c *customer) leftBy(made int64) (left int64) {
	for _, charge := range c.recent {
		if charge.Net < 0 || charge.Made <= made {
			left += charge.Net
		}
	}
	return left
}

// owed returns what the invoice of the running period says.
func (x sheet) owed() int64 {
	owed := x.charged
	for _, correction := range x.corrections {
		owed -= correction.Refunded
	}
	return owed
}

// funds returns the balance as it would be if it had paid nothing in the running period, and had got nothing back.
func (x sheet) funds() int64 {
	funds := x.balance + x.paid
	for _, correction := range x.corrections {
		funds -= correction.ToBalance
	}
	return funds
}
