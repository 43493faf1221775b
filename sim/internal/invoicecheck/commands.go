package invoicecheck

import "slices"

// This file checks that a command of the billing system outranks requests, and what becomes of the calls that outlast
// their plan. Steps name a plan by its limit.

const (
	oneSecond = 1_000_000
	// staleFor is how long after a command requests cannot restore the previous plan.
	staleFor = 3600 * oneSecond
)

// command is the last one that has set a customer's plan.
type command struct {
	plan, at int64
	// isBinding is set while no request can change the plan: the command has replaced the only other one.
	isBinding bool
}

// mayOverrule reports whether the command can outrank a request.
func (cmd command) mayOverrule(x Charge) bool {
	return cmd.plan != 0 && x.Plan != cmd.plan && max(x.Made, x.Latest) < cmd.at+staleFor
}

// hasTwoPlans reports whether no edit has renamed a plan. Otherwise one limit stands for several.
func (s *Step) hasTwoPlans() bool {
	const withTheNamelessOne = 3
	return len(s.Plans) == withTheNamelessOne
}

// followCommand notes the command of a step, and checks that no stale request has undone the last one.
func (a *Auditor) followCommand(c *customerState, s *Step) {
	if s.CommandedPlan != 0 {
		c.noteCommand(s)
	}
	cmd := &c.command
	isFresh := func(x Charge) bool { return x.Plan != 0 && x.Plan != cmd.plan && !cmd.mayOverrule(x) }
	requests := slices.Concat(s.Charges, s.Merged, []Charge{s.DeniedRequest})
	if slices.ContainsFunc(requests, isFresh) || !s.hasTwoPlans() || s.After.Uncounted || !s.After.HasRecord {
		cmd.isBinding = false
	}
	if cmd.isBinding && s.After.ByPlan && s.After.Running.Limit != cmd.plan {
		a.fail("Plan", c, "after %+v the limit is %v, although a command has set the plan of %v at %v",
			s.Charges, tokens(s.After.Running.Limit), tokens(cmd.plan), Date(cmd.at))
	}
}

func (c *customerState) noteCommand(s *Step) {
	before := c.last.Running.Limit
	isKnown := c.last.ByPlan && c.plan.source == requested && len(s.Charges) == 0 && s.Denied == 0
	replaces := isKnown && before != s.CommandedPlan && !s.IsVersion16 && !s.After.Uncounted
	c.command = command{plan: s.CommandedPlan, at: s.Now, isBinding: replaces}

	l := &c.line
	if !s.After.Uncounted {
		l.notePlan(s.CommandedPlan, s.Now)
	}
	if replaces && !s.Order.Renews {
		l.notePlan(before, s.Now-1)
	}
	if !s.Order.Renews || s.After.Running.Start != s.Now { // either plan can have been had in this period
		l.largestNamed = max(l.largestNamed, s.largestPlan())
	}
	l.largestNamed = max(l.largestNamed, s.CommandedPlan)
}

// mayOutlast reports whether a charge can be from an earlier period, under a plan that no longer counts.
func (s *Step) mayOutlast(x Charge) bool {
	return s.HasPlans && !s.IsVersion16 && x.Net > 0 && x.Plan != 0 && max(x.Made, x.Latest) < s.After.Running.Start
}

// outlasts reports whether it certainly is: the customer has had only a smaller plan in the running period.
func (c *customerState) outlasts(s *Step, x Charge) bool {
	hasLeft := func(st *Statement) bool { return st.ByPlan && st.Running.Limit < x.Plan }
	mayReturn := func(other Charge) bool { return other.Plan >= x.Plan && (other.Latest != 0 || !s.isLate(other)) }
	isSamePeriod := c.last.Running.Start == s.After.Running.Start
	if !s.mayOutlast(x) || !isSamePeriod || !hasLeft(&c.last) || !hasLeft(&s.After) || c.plan.source != requested {
		return false
	}
	return x.Latest == 0 && c.line.largestNamed < x.Plan && !slices.ContainsFunc(s.Charges, mayReturn)
}

// checkOveragePlan checks that a period has the price of another plan only for calls that have outlasted that.
func (a *Auditor) checkOveragePlan(c *customerState, s *Step) {
	if p := s.After.Running; p.OveragePlan != "" && (c.line.outlasting == 0 || p.Overage == 0) {
		a.fail("Line", c, "the period %+v has the price of %q, but no overage of that plan", p, p.OveragePlan)
	}
}
