package invoicecheck

import (
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// This file checks the statement of the running period after each step. An entry adds up the requests of some time, in
// which the customer's limit can have changed. So there are two book-keepers: one assumes the lowest limit of that
// time, and one the highest.

const (
	// firstHour is how long a plan may linger into a period without becoming the period's plan.
	firstHour = 3600 * oneSecond
	// keptLimits is the number of limits in a period that the books keep apart. Beyond it, they assume higher ones.
	keptLimits = 4
)

// bounds is the range of an amount.
type bounds struct{ least, most int64 }

// lineState is what the auditor needs for a customer's statements.
type lineState struct {
	// terms has each change of the terms, oldest first.
	terms []datedTerms
	// entitlements has what each period can include of late usage as well, by its start.
	entitlements map[int64]bounds
	runningLine
}

// runningLine is the part of lineState that ends with the period.
type runningLine struct {
	least, most bookkeeper.Seats
	// largestNamed is the limit of the largest plan that any entry has named.
	largestNamed int64
	// namedAt has the last time at which a request has named a plan after the first hour, by the plan's limit. The start
	// of an unused period can still move past that time.
	namedAt map[int64]int64
	// limits are those under which some usage may have been served.
	limits []int64
	// outlasting is the most that has outlasted a larger plan, and so cannot use the period's own limit.
	outlasting int64
	// excessAtReset is the overage that resets have taken out of the usage. A later payment of it lowers no usage.
	excessAtReset int64
}

type datedTerms struct {
	since int64
	bookkeeper.Terms
}

func (l lineState) clone() lineState {
	l.terms = slices.Clone(l.terms)
	l.entitlements = maps.Clone(l.entitlements)
	l.namedAt = maps.Clone(l.namedAt)
	l.limits = slices.Clone(l.limits)
	return l
}

// limitsOf returns the range of the limits under which an entry was served.
func (l *lineState) limitsOf(charge Charge) bounds {
	b := bounds{least: math.MaxInt64}
	isSettled := true
	for _, t := range slices.Backward(l.terms) {
		b.least = min(b.least, t.LimitOf(charge.Plan))
		if t.since < charge.Made {
			break
		}
		isSettled = false
	}
	b.most = b.least
	if !isSettled || charge.Plan == 0 { // only a plan tells the books how high the rule was
		b.most = max(charge.Plan, l.highestLimit())
	}
	return b
}

func (l *lineState) highestLimit() (highest int64) {
	for _, t := range l.terms {
		highest = max(highest, t.Rule, t.CustomOr(0))
	}
	return highest
}

// noteLateLimit records that a closed period has had the limit of a late entry.
func (l *lineState) noteLateLimit(p Period, charge Charge) {
	if b, isKnown := l.entitlements[p.Start]; isKnown {
		b.most = max(b.most, l.limitsOf(charge).most)
		l.entitlements[p.Start] = b
	}
}

// beginLine follows the end of a period, the terms and the order of a step.
func (c *customerState) beginLine(s *Step, ended []Period) {
	l := &c.line
	if n := len(l.terms); n == 0 || !reflect.DeepEqual(l.terms[n-1].Terms, s.Terms) {
		l.terms = append(l.terms, datedTerms{s.Now, s.Terms})
	}
	was := c.last.Running
	if len(ended) > 0 || c.endsUnkept(s) {
		l.runningLine = runningLine{}
		was = Period{}
	}
	if c.last.IsIdle() { // the account may have been deleted
		l.least = bookkeeper.Seats{}
		l.namedAt = nil
	}
	if s.Order.Resets {
		covered := c.coveredIn(was.Start)
		l.least = bookkeeper.Seats{Forgiven: max(0, was.Included-covered.most)}
		l.most = bookkeeper.Seats{Forgiven: max(0, was.Included-covered.least)}
		l.excessAtReset += was.Overage
	}
	l.least.Imported += s.Order.Used
	l.most.Imported += s.Order.Used
	for _, charge := range s.Merged { // it counts against the limit, but turns nothing into overage
		l.least.Imported += max(0, charge.Net)
		l.most.Forgiven = max(l.most.Forgiven, was.Included)
	}
}

// checkLine checks how the running period's charges are divided. Call it after checkAmounts.
func (a *Auditor) checkLine(c *customerState, s *Step) {
	p := s.After.Running
	if !p.HasStatement {
		if p.Charged != 0 {
			a.fail("Line", c, "the period %+v has charges, and needs a statement", p)
		}
		return
	}
	c.seatCharges(s)
	plan := c.line.planOf(s)
	entitlement := c.line.entitlement(s, plan)
	if c.line.entitlements == nil {
		c.line.entitlements = map[int64]bounds{}
	}
	highest := slices.Max(append([]int64{0}, c.line.limits...))
	c.line.entitlements[p.Start] = bounds{entitlement.least, max(entitlement.most, c.line.most.Entitlement(highest))}

	covered := c.coveredIn(p.Start)
	least := min(p.Charged-c.line.outlasting, entitlement.least+covered.least)
	most := min(p.Charged, entitlement.most+covered.most)
	if p.Included < least || p.Included > most {
		a.fail("Line", c, "after %+v and %+v the period %+v should include %v to %v",
			s.Order, s.Charges, p, tokens(least), tokens(most))
	}
	restated := s.After.account()
	restated.Restate(p.Included)
	if restated.Paid != p.Paid {
		a.fail("Line", c, "the balance should pay %v of the period %+v, and keep %v instead of %v",
			tokens(restated.Paid), p, tokens(restated.Balance), tokens(s.After.Balance))
	}
	a.checkOveragePlan(c, s)
	named, isKnown := s.Plans[p.Plan]
	if s.HasPlans && p.Charged > 0 && (!isKnown || named < plan.least || named > plan.most) {
		a.fail("Line", c, "the period %+v has the plan %q of %v, and should have one of %v to %v",
			p, p.Plan, tokens(named), tokens(plan.least), tokens(plan.most))
	}
}

// seatCharges shows the charges of a step to both book-keepers.
func (c *customerState) seatCharges(s *Step) {
	l := &c.line
	start := s.After.Running.Start
	for _, charge := range s.Charges {
		if s.mayOutlast(charge) && (charge.Plan == s.largestPlan() || s.SmallerPlanMayLead) {
			l.outlasting += charge.Net
		}
		if c.outlasts(s, charge) {
			continue
		}
		l.largestNamed = max(l.largestNamed, charge.Plan)
		at := max(charge.Made, charge.Latest)
		if charge.Net >= 0 && at >= start+firstHour && !s.After.Uncounted && !c.command.mayOverrule(charge) {
			l.notePlan(charge.Plan, at)
		}
		if charge.Net <= 0 {
			continue
		}
		limit := l.limitsOf(charge)
		if s.After.Uncounted {
			limit = bounds{most: max(charge.Plan, l.highestLimit())}
		}
		if charge.Made >= start { // earlier periods cover none of it
			l.least.Serve(charge.Net, limit.least)
		}
		l.most.Serve(charge.Net, limit.most)
		l.limits = append(l.limits, limit.least, limit.most)
	}
	if len(s.Holds) > 0 && !s.HasPlans { // the books note their limit, which their costs will not name
		l.limits = append(l.limits, l.highestLimit())
	}
	slices.Sort(l.limits)
	l.limits = slices.Compact(l.limits)
}

func (l *lineState) notePlan(limit, at int64) {
	if l.namedAt == nil {
		l.namedAt = map[int64]int64{}
	}
	l.namedAt[limit] = max(l.namedAt[limit], at)
}

// largestSince returns the limit of the largest plan that a request has named since some time, or 0.
func (l *lineState) largestSince(since int64) (largest int64) {
	for limit, at := range l.namedAt {
		if at >= since {
			largest = max(largest, limit)
		}
	}
	return largest
}

// largestPlan returns the limit of the largest plan. It requires HasPlans.
func (s *Step) largestPlan() int64 { return slices.Max(slices.Collect(maps.Values(s.Plans))) }

// planOf returns the range of the limit of the period's plan. Reconciler.checkPlan has verified the present one.
func (l *lineState) planOf(s *Step) bounds {
	if !s.HasPlans {
		return bounds{s.Terms.Rule, s.Terms.Rule}
	}
	present := bounds{s.Terms.Rule, s.largestPlan()}
	if s.After.ByPlan {
		present = bounds{s.After.Running.Limit, s.After.Running.Limit}
	}
	afterFirstHour := l.largestSince(s.After.Running.Start + firstHour)
	plan := bounds{max(present.least, afterFirstHour), max(present.most, l.largestNamed)}
	if s.SmallerPlanMayLead {
		plan.least = s.Terms.Rule
	}
	return plan
}

// entitlement returns the range of what the running period's own limits include.
func (l *lineState) entitlement(s *Step, plan bounds) bounds {
	own := bounds{s.Terms.LimitOf(plan.least), s.Terms.LimitOf(plan.most)}
	if s.After.Uncounted {
		own = bounds{most: max(plan.most, l.highestLimit())}
	}
	if len(l.limits) > keptLimits {
		own.most = max(own.most, slices.Max(l.limits))
	}
	return bounds{l.least.Entitlement(own.least), l.most.Entitlement(own.most)}
}
