package console

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfWhole explains a local_first or per_region limit, which is not divided among the regions. c may be nil.
func sayOfWhole(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	var denying, unresponsive, left []string
	for _, d := range l.GetDemand() {
		level := float64(quota.Tokens(d.GetLevelMicrotokens()).Floor())
		switch {
		case d.GetReportedUs() < 0:
			unresponsive = append(unresponsive, d.GetRegion())
		case level < 0:
			left = append(left, "a debt of "+number(-level)+" in "+d.GetRegion())
		default:
			left = append(left, number(level)+" in "+d.GetRegion())
		}
		if d.GetReason() != "" {
			denying = append(denying, d.GetRegion())
		}
	}
	sentences := []string{"Not now."}
	switch {
	case len(denying) > 0:
		sentences[0] = "Yes, in " + joinNames(denying) + ": its limit is exhausted."
	case len(denyingNow(c)) > 0:
		sentences[0] = "Yes, in " + joinNames(denyingNow(c)) + ", a moment ago: it asked for more than was left."
	case len(unresponsive) > 0:
		sentences[0] = "Possibly in " + joinNames(unresponsive) + ", which has not answered."
	}
	if len(left) > 0 {
		sentences = append(sentences, "It has "+strings.Join(left, ", ")+".")
	}
	if l.GetEnforcement() == rules.EnforcementPerRegion.String() {
		return append(sentences, "Each region counts independently.")
	}
	return append(sentences, "Each region admits the whole limit, and any combined overshoot is repaid afterwards.")
}

// joinNames returns one or more names as "ap, eu and us".
func joinNames(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// isWholeAndSpent reports whether l is a local_first or per_region rate limit that is exhausted in some region.
func isWholeAndSpent(l *quoratev1.ExplainedLimit) bool {
	denies := func(d *quoratev1.RegionDemand) bool { return d.GetReason() != "" }
	return l.GetBudget() == nil && l.GetEnforcement() != "" && slices.ContainsFunc(l.GetDemand(), denies)
}
