package console

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfWhole answers for a limit that each region has whole. c may be nil.
func sayOfWhole(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	var denying, silent, left []string
	for _, d := range l.GetDemand() {
		level := float64(quota.Tokens(d.GetLevelMicrotokens()).Floor())
		switch {
		case d.GetReportedUs() < 0:
			silent = append(silent, d.GetRegion())
		case level < 0:
			left = append(left, "a debt of "+number(-level)+" in "+d.GetRegion())
		default:
			left = append(left, number(level)+" in "+d.GetRegion())
		}
		if d.GetReason() != "" {
			denying = append(denying, d.GetRegion())
		}
	}
	says := []string{"Not now."}
	switch {
	case len(denying) > 0:
		says[0] = "Yes, in " + enumerate(denying) + ": its limit is exhausted."
	case len(denyingNow(c)) > 0:
		says[0] = "Yes, in " + enumerate(denyingNow(c)) + ", a moment ago: it asked for more than was left."
	case len(silent) > 0:
		says[0] = "Possibly in " + enumerate(silent) + ", which has not answered."
	}
	if len(left) > 0 {
		says = append(says, "It has "+strings.Join(left, ", ")+".")
	}
	if l.GetEnforcement() == rules.EnforcementPerRegion.String() {
		return append(says, "Each region counts independently.")
	}
	return append(says, "Each region admits the whole limit, and any combined overshoot is repaid afterwards.")
}

// enumerate returns one or more names as "ap, eu and us".
func enumerate(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// isWholeAndSpent reports whether each region has the whole limit, and one of them has nothing left.
func isWholeAndSpent(l *quoratev1.ExplainedLimit) bool {
	denies := func(d *quoratev1.RegionDemand) bool { return d.GetReason() != "" }
	return l.GetBudget() == nil && l.GetEnforcement() != "" && slices.ContainsFunc(l.GetDemand(), denies)
}
