package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A call belongs to the period in which it is settled. But if the customer has left its plan by then, that period has
// not paid for the plan, so the call must not get the plan's size a second time. Such a call "outlasts" its plan. It is
// late usage (account_late.go), so its own period includes it as far as that had room. The rest is overage at the price
// of the old plan, unless the customer has moved to a larger one.
//
// For example, a customer has used 550,000 of Scale's 600,000, starts a job of 200,000, and cancels. The next period
// has the plan Free, includes 50,000, and has 150,000 of overage under Scale.

// Outlasting is the costs of the running period that have outlasted one plan, and for which their own periods had no
// room.
type Outlasting struct {
	Plan   *Plan
	Tokens quota.Tokens
}

func (o Outlasting) invalid() bool { return o.Plan == nil || o.Plan.invalid() || isNoSum(1, o.Tokens) }

// findOutlasting returns the position of a plan in Outlasting, and whether it is there.
func (s *Statement) findOutlasting(id rules.PlanID) (int, bool) {
	byID := func(o Outlasting, id rules.PlanID) int { return cmp.Compare(o.Plan.ID, id) }
	return slices.BinarySearchFunc(s.Outlasting, id, byID)
}

// outlastsPlan reports whether all calls of an entry began before the running period, under a plan that does not count
// in it. In doubt, it is false.
func (v newestVersion) outlastsPlan(a *account, e usage.Entry) bool {
	s := &a.statement
	start := a.period.Start
	switch {
	case e.Plan == 0, s.Newest == nil, e.Plan == s.Newest.ID, e.Plan == s.Largest.id():
		return false
	case max(e.Made, e.Latest) >= start, !a.period.HasStatement, !v.coversLateUsage(a):
		return false
	}
	i, has := s.findPlan(e.Plan)
	if !has {
		return true
	}
	// Netted is that of all the region's settlements of the key, so it may be another plan's.
	mayHaveNewCall := e.Netted >= start && s.Plans[i].Last >= start
	early, _ := a.costsOfPlans()
	return !mayHaveNewCall && !a.planCounts(s.Plans[i], early)
}

// noteOutlasting records the part of such a charge for which its own periods had no room.
func (a *account) noteOutlasting(t *accountContext, e usage.Entry, uncovered quota.Tokens) {
	if uncovered <= 0 {
		return
	}
	s := &a.statement
	i, has := s.findOutlasting(e.Plan)
	if !has {
		s.Outlasting = slices.Insert(s.Outlasting, i, Outlasting{Plan: a.lookUpPlan(t, e.Plan, e.Chosen)})
	}
	s.Outlasting[i].Tokens = a.sums.add(s.Outlasting[i].Tokens, uncovered)
}

// outlastingExcess returns the outlasting costs that the running period cannot include, and the name of the plan that
// has the most of them.
func (a *account) outlastingExcess() (excess quota.Tokens, planName string) {
	if len(a.statement.Outlasting) == 0 {
		return 0, ""
	}
	own := a.periodPlan()
	var most quota.Tokens
	for _, o := range a.statement.Outlasting {
		if own == nil || own.isUpgradeFrom(o.Plan) {
			continue
		}
		excess = a.sums.add(excess, o.Tokens)
		if o.Tokens > most || o.Tokens == most && o.Plan.Name < planName {
			most = o.Tokens
			planName = o.Plan.Name
		}
	}
	c := a.customerOrZero()
	uncovered := c.lateIn(a.sums, a.period.Start) - c.coveredIn(a.sums, a.period.Start) // refunds lower it
	return min(excess, uncovered), planName
}

// isUpgradeFrom reports whether a plan is at least as large as another, and has a price for overage if that one has.
func (p *Plan) isUpgradeFrom(old *Plan) bool {
	return p.Size >= old.Size && (p.ServesOverage || !old.ServesOverage)
}

// overagePlan returns Period.OveragePlan for a copy of the running period that has its statement. A period has one
// price, so if both its own plan and an outlasted one are exceeded, the larger excess decides.
func (a *account) overagePlan(p Period) string {
	outlasting, planName := a.outlastingExcess()
	own := a.sums.of(p.TotalCharged().Add(-p.Included).Add(-outlasting))
	if outlasting <= own || p.TotalOverage().IsZero() {
		return ""
	}
	return planName
}
