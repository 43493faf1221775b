package invoicecheck

import (
	"maps"
	"slices"
)

// checkSheet checks the amounts of a step whose entries have timestamps.
func (a *Auditor) checkSheet(c *customerState, s *Step, ended []Period) {
	want := c.opening(s, len(ended) > 0)
	unplaced := c.last.Running.Unplaced
	for _, p := range ended {
		unplaced -= p.Unplaced
	}
	if s.After.Running.Start != c.last.Running.Start {
		c.recent = []Charge{{Net: -max(0, unplaced)}} // pending refunds can match the new charges
	}
	short := want.follow(s.Order)
	have := s.After.sheet()
	var collected int64
	if !s.Order.Removes {
		collected = c.last.Missing + short - s.After.Missing
		have.Balance += collected
		if collected < 0 {
			a.fail("Fund", c, "after %+v take-backs lack %v, which is too much", s.Order, tokens(s.After.Missing))
		}
	}
	c.recent = append(c.recent, s.Charges...)
	if len(s.Merged) > 0 {
		a.checkMerge(c, s, want, have, unplaced)
		return
	}
	coversLate := !s.IsOlder || !s.IsStrict
	isLate := coversLate && a.checkLate(c, s, c.booked(want, s, collected), max(0, unplaced))
	if isLate || unplaced != 0 || s.After.Running.Unplaced != 0 {
		a.checkUnplaced(c, s, want, have, unplaced)
		return
	}
	if s.After.Running.HasStatement {
		a.compareWithoutPayments(c, s, c.booked(want, s, collected), have)
		return
	}
	if !have.equals(c.booked(want, s, collected)) {
		s = c.withWaitingRefundsLast(*s)
	}
	a.compare(c, s, c.booked(want, s, collected), have)
}

// compareWithoutPayments is compare for a period with a statement.
func (a *Auditor) compareWithoutPayments(c *customerState, s *Step, want, have sheet) {
	want = want.withoutPayments()
	have = have.withoutPayments()
	if want.Used <= have.Used && have.Used <= want.Used+c.line.excessAtReset {
		want.Used = have.Used
	}
	a.compare(c, s, want, have)
}

// checkMerge checks the step in which an account gets the usage and the refunds of its former names.
func (a *Auditor) checkMerge(c *customerState, s *Step, before, after sheet, unplaced int64) {
	var costs, refunds, booked int64
	for _, charge := range s.Merged {
		costs += max(0, charge.Net)
		refunds += max(0, -charge.Net)
		if charge.Net < 0 {
			c.recent = append(c.recent, charge)
		}
	}
	for _, charge := range s.Charges {
		booked += charge.Net
	}
	c.timely -= refunds
	c.uncover(refunds)
	refunded := before.owed() + booked - after.owed() + s.After.Running.Unplaced - unplaced
	if refunded < 0 || refunded > refunds {
		a.fail("Bill", c, "the merge of %+v has refunded %v instead of 0 to %v: %+v has become %+v",
			s.Merged, tokens(refunded), tokens(refunds), before, after)
	}
	added := after.Used + after.Paid - before.Used - before.Paid
	if most := costs + max(0, booked); added > most {
		a.fail("Bill", c, "the merge of %+v has added %v of usage instead of at most %v: %+v has become %+v",
			s.Merged, tokens(added), tokens(most), before, after)
	}
	if after.funds() != before.funds() {
		a.fail("Fund", c, "the merge of %+v has changed the credit from %v to %v: %+v has become %+v",
			s.Merged, tokens(before.funds()), tokens(after.funds()), before, after)
	}
}

// withWaitingRefundsLast returns the step in its other valid order. The part of a refund that has no charge in the
// current period may be placed after a later charge of the same step.
func (c *customerState) withWaitingRefundsLast(s Step) *Step {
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

// booked returns x with the step's charges applied. The balance includes the refunds that top-up reversals collected,
// although those cannot pay for later charges.
func (c *customerState) booked(x sheet, s *Step, collected int64) sheet {
	limit := s.After.Running.Limit
	var withheld int64
	x.corrections = maps.Clone(x.corrections)
	corrected := maps.Clone(c.corrected)
	var refunds []Charge // their remainders: a later batch of the step may contain their charges
	for _, charge := range s.Charges {
		switch {
		case charge.Net < 0:
			refunds = append(refunds, charge)
		case s.After.ByPlan: // a balance pays nothing that the request's own plan had room for
			x.Charge(charge.Net, max(limit, charge.Plan))
		default:
			x.Charge(charge.Net, limit)
		}
		balance := x.Balance
		for i := range refunds {
			refunds[i].Net = -x.placeRefund(&s.After, corrected, refunds[i])
		}
		taken := min(x.Balance-balance, collected-withheld)
		x.Balance -= taken
		withheld += taken
	}
	x.Balance += withheld
	for _, refund := range refunds {
		x.Charged += refund.Net // an unmatched refund must be unplaced, so this fails
	}
	return x
}

// placeRefund applies a refund to the periods that may contain its charge, oldest first. A period with charges from a
// fast clock may have absorbed the refunds of later periods, so the remainder goes to those.
func (x *sheet) placeRefund(after *Statement, corrected map[int64]Correction, charge Charge) (unplaced int64) {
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
	ofRunning := min(refund, x.Charged)
	x.Refund(ofRunning)
	refund -= ofRunning
	for _, p := range slices.Backward(following) {
		refund -= x.correct(after.Closed, corrected, p.Start, refund)
	}
	return refund
}

// checkUnplaced checks a step with pending refunds or late usage. Each token must be charged, corrected or unplaced,
// and a refund must not stay pending while the current period has enough earlier charges.
func (a *Auditor) checkUnplaced(c *customerState, s *Step, before, after sheet, unplaced int64) {
	var net int64
	hasCause := false
	for _, charge := range s.Charges {
		net += charge.Net
		hasCause = hasCause || charge.Net < 0 && c.leftBy(charge.Made) < unplaced
	}
	grown := s.After.Running.Unplaced - unplaced
	if booked := after.owed() - before.owed() - grown; booked != net {
		a.fail("Bill", c, "of %+v the books have got %v instead of %v: %+v has become %+v",
			s.Charges, tokens(booked), tokens(net), before, after)
	}
	if grown > 0 && !hasCause {
		a.fail("Bill", c, "of %+v %v are unplaced, although the period has %+v", s.Charges, tokens(grown), c.recent)
	}
	if after.funds() != before.funds() {
		a.fail("Fund", c, "after %+v and %+v the credit is %v, and should be %v: %+v has become %+v",
			s.Order, s.Charges, tokens(after.funds()), tokens(before.funds()), before, after)
	}
}

// leftBy returns the current period's charges up to the time made, minus all its refunds.
func (c *customerState) leftBy(made int64) (left int64) {
	for _, charge := range c.recent {
		if charge.Net < 0 || charge.Made <= made {
			left += charge.Net
		}
	}
	return left
}

// owed returns the invoice total of the current period.
func (x sheet) owed() int64 {
	owed := x.Charged
	for _, correction := range x.corrections {
		owed -= correction.Refunded
	}
	return owed
}

// funds returns the balance without the current period's payments and refunds.
func (x sheet) funds() int64 {
	funds := x.Balance + x.Paid
	for _, correction := range x.corrections {
		funds -= correction.ToBalance
	}
	return funds
}
