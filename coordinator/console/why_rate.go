package console

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfRate words the figures of a strict rate limit. now is a Unix time.
func sayOfRate(l *quoratev1.ExplainedLimit, a *quoratev1.ActivityResponse, now int64) (says []string) {
	if l.LeftMicrotokens != nil {
		left := max(0, quota.Tokens(l.GetLeftMicrotokens()).Floor())
		says = append(says, "All regions together have "+number(float64(left))+" left.")
	}
	for _, t := range l.GetTemporary() {
		if later := t.GetMoreFromS(); later > now {
			says = append(says, "Its limit was raised, and part of the increase applies only by "+clock(later+59)+
				", when one window has passed. `quoratectl limits reset` applies it now.")
		}
	}
	c := a.GetChart()
	k := c.GetKey()
	if k == nil {
		return says
	}
	says = append(says, "It may make "+amount(k)+" across all regions"+asked(k, c))
	if k.GetDenied() >= 0.5 && !k.GetShadow() {
		says = append(says, passes(c))
	}
	if cut, kept := cutOff(a); len(cut) > 0 {
		if c.GetRatePerS() > 0 {
			says = append(says, fmt.Sprintf("%s of the limit belongs to %s, partitioned from the coordinators.",
				percent(kept/c.GetRatePerS()), joinNames(cut)))
		}
		says = append(says, "These figures exclude what "+joinNames(cut)+" admitted and denied while partitioned.")
	}
	return says
}

// sayOfWhole words the figures of a local_first or per_region rate limit, which is not divided among the regions.
func sayOfWhole(l *quoratev1.ExplainedLimit) (says []string) {
	var left []string
	for _, d := range l.GetDemand() {
		level := float64(quota.Tokens(d.GetLevelMicrotokens()).Floor())
		switch {
		case d.GetReportedUs() < 0:
		case level < 0:
			left = append(left, "a debt of "+number(-level)+" in "+d.GetRegion())
		default:
			left = append(left, number(level)+" in "+d.GetRegion())
		}
	}
	if len(left) > 0 {
		says = append(says, "It has "+strings.Join(left, ", ")+".")
	}
	if l.GetEnforcement() == rules.EnforcementPerRegion.String() {
		return append(says, "Each region counts independently.")
	}
	return append(says, "Each region admits the whole limit, and any combined overshoot is repaid afterwards.")
}

// isSpentRate reports whether l is a rate limit that some region's dry run finds exhausted.
func isSpentRate(l *quoratev1.ExplainedLimit) bool {
	for _, d := range l.GetDemand() {
		if d.GetVerdict().GetReason() == "global_exhausted" {
			return l.GetBudget() == nil
		}
	}
	return false
}
