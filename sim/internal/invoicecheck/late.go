package invoicecheck

import (
	"cmp"
	"slices"
)

// Late usage is charged to the running period, but takes neither quota nor balance as far as the periods in which it
// was served had some left. An entry does not say how its usage was spread over time, so this file checks a range. At
// least the period of its newest request covers it, and at most all periods since its oldest.

// lateUsage is the auditor's record of a customer's late usage.
type lateUsage struct {
	covers []cover
	// timely and overdue are the running period's net charges that certainly were, and were not, served in it.
	timely, overdue int64
}

// cover is the range of what earlier periods have covered of one late charge.
type cover struct {
	// in is the start of the period that was charged. The usage was served between from and to.
	in, from, to int64
	least, most  int64
	// ahead is Step.Ahead when it was charged.
	ahead int64
	// corrects is Charge.Corrects.
	corrects int64
}

func (v cover) touches(p Period) bool { return v.from < p.End && p.Start <= v.to }

// checkLate checks the quota and balance that a step has taken, if late usage is involved, and reports whether it is.
// plain is what the step would give without any cover. waiting is the amount of the refunds that waited before it.
func (a *Auditor) checkLate(c *customerState, s *Step, plain sheet, waiting int64) bool {
	c.followTimely(s, waiting)
	known := len(c.covers)
	refunds := waiting
	unspent := waiting // the refunds so far that no late charge of this step has taken
	var least, most int64
	for _, charge := range s.Charges {
		switch {
		case charge.Net < 0:
			refunds -= charge.Net
			unspent -= charge.Net
			c.uncover(-charge.Net)
		case s.isLate(charge):
			v := c.coverOf(s, charge)
			least += v.least
			most += v.most
			taken := min(v.least, unspent) // a refund that came first may have waited for this charge
			v.least -= taken
			unspent -= taken
			c.covers = append(c.covers, v)
		}
	}
	oldest := append(slices.Clone(s.After.Closed), s.After.Running)[0]
	isRefundable := func(v cover) bool { return v.in >= oldest.Start }
	if len(c.covers) == known && (refunds == 0 || !slices.ContainsFunc(c.covers, isRefundable)) {
		return false
	}
	taken := s.After.booked()
	covered := plain.Used + plain.Paid - taken
	if covered < least-refunds-c.line.excessAtReset || covered > most+waiting {
		a.fail("Late", c, "earlier periods have covered %v of %+v, instead of %v to %v: %+v",
			tokens(covered), s.Charges, tokens(least-refunds), tokens(most+waiting), s.After)
	}
	if taken < c.timely {
		a.fail("Late", c, "after %+v only %v count, although %v were served in this period",
			s.Charges, tokens(taken), tokens(c.timely))
	}
	if len(c.covers) == known+1 && refunds == 0 && c.line.excessAtReset == 0 {
		c.covers[known].least = covered
		c.covers[known].most = covered
	}
	return true
}

// followTimely updates timely and overdue. A refund of overdue usage must not free what timely usage has taken.
func (c *customerState) followTimely(s *Step, waiting int64) {
	start := s.After.Running.Start
	if start != c.last.Running.Start || s.Order.Resets {
		c.timely = -waiting
		c.overdue = 0
	}
	for _, charge := range s.Charges {
		switch {
		case charge.Made >= start:
			c.timely += charge.Net
		case charge.Net < 0:
			refunded := min(-charge.Net, c.overdue)
			c.overdue -= refunded
			c.timely += charge.Net + refunded
		case s.isOverdue(charge):
			c.overdue += charge.Net
		}
	}
}

// isLate reports whether an entry is a charge that began before the running period.
func (s *Step) isLate(charge Charge) bool {
	return charge.Net > 0 && charge.Made < s.After.Running.Start
}

// noteCovers records the late charges of a step with a merge. The merged usage hides what is covered of them, so only
// the most is known.
func (c *customerState) noteCovers(s *Step) {
	for _, charge := range s.Charges {
		if s.isLate(charge) {
			v := c.coverOf(s, charge)
			v.least = 0
			c.covers = append(c.covers, v)
		}
	}
}

// isOverdue reports whether all requests of a charge were served before the running period, under a rule that still
// counts them.
func (s *Step) isOverdue(charge Charge) bool {
	return charge.Latest != 0 && charge.Latest < s.After.Running.Start && !s.After.Uncounted
}

// uncover allows for a refund that has given an amount back to whichever period covered it.
func (c *customerState) uncover(refund int64) {
	for i := range c.covers {
		c.covers[i].least = max(0, c.covers[i].least-refund)
	}
}

// coverOf returns the cover of a charge that began before the running period.
func (c *customerState) coverOf(s *Step, charge Charge) cover {
	newest := cmp.Or(charge.Latest, s.Now)
	v := cover{in: s.After.Running.Start, from: charge.Made, to: newest, ahead: s.Ahead, corrects: charge.Corrects}
	if s.mayOutlast(charge) { // each settlement belongs to the period in which its call began
		v.to = max(newest, charge.Corrects)
	}
	for _, p := range s.After.earlierPeriods() {
		if !v.touches(p) {
			continue
		}
		if s.isOverdue(charge) && p.Start <= newest && newest < p.End {
			v.least = min(charge.Net, c.leastLeftIn(p))
		}
		if p.Charged == 0 { // it can stand for any number of unused periods
			v.most = charge.Net
		}
		c.line.noteLateLimit(p, charge)
		v.most = min(charge.Net, v.most+c.mostLeftIn(s, p, charge))
	}
	return v
}

// earlierPeriods returns the closed periods, and an unused one for each span of which none is kept.
func (s *Statement) earlierPeriods() (all []Period) {
	var end int64
	for _, p := range append(slices.Clone(s.Closed), s.Running) {
		if end < p.Start {
			all = append(all, Period{Start: end, End: p.Start, Limit: s.Running.Limit})
		}
		all = append(all, p)
		end = p.End
	}
	return all[:len(all)-1]
}

// mostInDoubt returns how much earlier periods can have covered of the entries that reach into the running one.
func (c *customerState) mostInDoubt(s *Step) (most int64) {
	for _, v := range c.covers {
		if v.in == s.After.Running.Start && max(v.to, v.corrects)+v.ahead >= v.in {
			most += v.most
		}
	}
	return most
}

// coveredIn returns the range of the late usage that earlier periods have covered in the one with some start.
func (c *customerState) coveredIn(start int64) (sum bounds) {
	for _, v := range c.covers {
		if v.in == start {
			sum.least += v.least
			sum.most += v.most
		}
	}
	return sum
}

func (c *customerState) leastLeftIn(p Period) int64 {
	left := p.Limit
	if p.HasStatement {
		left = c.line.entitlements[p.Start].least - p.Included
	}
	for _, v := range c.covers {
		if v.touches(p) {
			left -= v.most
		}
	}
	return max(0, left)
}

func (c *customerState) mostLeftIn(s *Step, p Period, charge Charge) int64 {
	limit := p.Limit
	if s.After.ByPlan {
		limit = max(limit, charge.Plan)
	}
	if p.HasStatement {
		limit = max(limit, c.line.entitlements[p.Start].most)
	}
	left := limit - p.Included + c.corrected[p.Start].Refunded + s.After.Corrections[p.Start].Refunded
	for _, v := range c.covers {
		switch {
		case v.in == p.Start:
			left += v.most
		case p.Start <= v.from && min(v.to, v.in-1) < p.End: // no other period can have covered it
			left -= v.least
		}
	}
	return max(0, left)
}
