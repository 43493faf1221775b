package invoicecheck

import (
	"maps"
	"slices"
)

// checkSheet checks the totals of the running period after a step.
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
	if !s.Order.Removes {
		collected := c.last.Missing + short - s.After.Missing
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
	booked := c.booked(want, s)
	isLate := a.checkLate(c, s, booked, max(0, unplaced))
	if isLate || unplaced != 0 || s.After.Running.Unplaced != 0 {
		a.checkUnplaced(c, s, want, have, unplaced)
		return
	}
	a.compare(c, s, booked, have)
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
	c.noteCovers(s)
	refunded := before.owed() + booked - after.owed() + s.After.Running.Unplaced - unplaced
	var moved int64
	if s.FormerIsGone && c.last.IsIdle() {
		moved = costs
	}
	if refunded < -moved || refunded > refunds {
		a.fail("Bill", c, "the merge of %+v has refunded %v instead of %v to %v: %+v has become %+v",
			s.Merged, tokens(refunded), tokens(-moved), tokens(refunds), before, after)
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

// booked returns x with the step's charges applied. The balance includes the refunds that top-up reversals collected.
// How much of the charges it pays is only a guess, which compare ignores.
func (c *customerState) booked(x sheet, s *Step) sheet {
	x.corrections = maps.Clone(x.corrections)
	corrected := maps.Clone(c.corrected)
	var refunds []Charge // their remainders: a later batch of the step may contain their charges
	for _, charge := range s.Charges {
		if charge.Net < 0 {
			refunds = append(refunds, charge)
		} else {
			x.Charge(charge.Net, s.After.Running.Limit)
		}
		for i := range refunds {
			refunds[i].Net = -x.placeRefund(&s.After, corrected, refunds[i])
		}
	}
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
