package budget

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Frozen: logs of cluster version 15 and older must keep their meaning.

// version15 is the behaviour of cluster version 15, as overrides of version16 (see version.go).
type version15 struct{ version16 }

// tellsHoldsApart is false, so no hold expires while any region is silent. Agents of 0.13.0 cannot read a hint with the
// held amount.
func (version15) tellsHoldsApart() bool { return false }

// sharesPeriods is false, so an anchor and a renewal concern only the account that has them.
func (version15) sharesPeriods() bool { return false }

// hasLargerUnnamedPlan lets a period bear the name of its largest known plan, even with the limit of a larger one.
func (version15) hasLargerUnnamedPlan(*account, *Plan) bool { return false }

func (version15) sumRange() sumRange { return sumRange{isNarrow: true} }

func (version15) isCustomer(a *account) bool { return a.customerOrZero().Record != nil }

func (version15) withLimitName(_ *account, p Period) Period { return p }

// startOfUnusedPeriod always estimates, so the first day of a month of 31 days counts as a period of its own.
func (version15) startOfUnusedPeriod(_ *accountContext, a *account, end quota.Micros) quota.Micros {
	return end - a.limit.Rate.Per
}

// reachesRunningPeriod takes the agents' clocks for that of the books.
func (version15) reachesRunningPeriod(_ *accountContext, a *account, e usage.Entry) bool {
	return e.Latest >= a.period.Start
}

// refundCutoff lets a refund expire after a day, even if an absent region has its charge.
func (version15) refundCutoff(_ *accountContext, _ *account, at quota.Micros) quota.Micros { return at }

// protectIncluded makes all that is included final, so it no longer adds to a lower limit.
func (version15) protectIncluded(t *accountContext, a *account, _ quota.Tokens) { a.keepIncluded(t) }

// notePlan keeps only the largest plan that the customer has had after the period's first hour.
func (version15) notePlan(t *accountContext, a *account, e usage.Entry, _ quota.Tokens) {
	s := &a.statement
	isInPeriod := max(e.Made, e.Latest) >= a.period.Start+firstHour
	if a.period.HasStatement && isInPeriod && e.Plan != s.Largest.id() {
		s.Largest = largerPlan(s.Largest, a.lookUpPlan(t, e.Plan, e.Chosen))
	}
}

// dateLargestPlan does nothing, because a statement has no times of plans.
func (version15) dateLargestPlan(*account) {}

// largerPlan returns the larger of two plans, either of which may be nil. One that serves overage outranks any that
// does not. The name decides between equal ones, so that their order does not.
func largerPlan(x, y *Plan) *Plan {
	switch {
	case x == nil || y == nil:
		return cmp.Or(x, y)
	case x.ServesOverage != y.ServesOverage:
		if x.ServesOverage {
			return x
		}
		return y
	case cmp.Or(cmp.Compare(x.Size, y.Size), cmp.Compare(x.Name, y.Name)) >= 0:
		return x
	}
	return y
}
