package console

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfWhole answers for a limit that each region has whole. The leader has no figures of its keys, so the answer is
// about what the regions have left now.
func sayOfWhole(l *quoratev1.ExplainedLimit) []string {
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
		says[0] = "Yes, in " + strings.Join(denying, " and ") + ": its whole limit is used."
	case len(silent) > 0:
		says[0] = "Perhaps in " + strings.Join(silent, " and ") + ", which has not answered."
	}
	if len(left) > 0 {
		says = append(says, "It has "+strings.Join(left, ", ")+".")
	}
	if l.GetEnforcement() == rules.EnforcementPerRegion.String() {
		return append(says, "Each region counts by itself.")
	}
	return append(says, "Each region admits the whole limit, and what several have admitted together is repaid.")
}

// isWholeAndSpent reports whether each region has the whole limit, and one of them has nothing left.
func isWholeAndSpent(l *quoratev1.ExplainedLimit) bool {
	denies := func(d *quoratev1.RegionDemand) bool { return d.GetReason() != "" }
	return l.GetEnforcement() != "" && slices.ContainsFunc(l.GetDemand(), denies)
}
