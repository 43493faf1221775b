package console

import (
	"fmt"
	"math"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfBudget answers for a budget: whether it denies, what is used, and what each region may spend. c is nil if the leader does not
// count the key's requests.
func sayOfBudget(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	b := l.GetBudget()
	used := fmt.Sprintf("%s of %s are used (%s), and %s are left", number(spent(b)), number(tokens(b.GetLimitMicrotokens())), percent(usedOf(b)), number(left(b)))
	if end := b.GetWindowEndUs(); end > 0 {
		used += " until " + clock(end/int64(quota.Second))
	}
	says := append(verdictOnBudget(l, c), used+".")
	var parts []string
	for _, d := range l.GetDemand() {
		parts = append(parts, d.GetRegion()+" "+number(math.Floor(tokens(d.GetAllowanceMicrotokens()))))
	}
	if left(b) > 0 && len(parts) > 0 {
		says = append(says, "Each region may spend this much without asking: "+strings.Join(parts, ", ")+".")
	}
	for _, a := range l.GetAway() {
		says = append(says, a.GetRegion()+" is away. What it spends meanwhile is counted when it is back.")
	}
	if c.GetKey().GetDenied() >= 0.5 {
		says = append(says, passes(c))
	}
	return says
}

// verdictOnBudget says whether a budget denies, and why.
func verdictOnBudget(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	switch b := l.GetBudget(); {
	case c.GetKey().GetShadow():
		return []string{"No: this rule only counts (shadow_mode)."}
	case b.GetLimitMicrotokens() == 0:
		return []string{"Yes: the limit is 0."}
	case b.GetLeftMicrotokens() == 0:
		return []string{"Yes: its whole limit is used."}
	}
	for _, d := range l.GetDemand() {
		switch reason := d.GetReason(); {
		case reason == "global_exhausted" && left(l.GetBudget()) == 0:
			return []string{"Yes: its whole limit is used."}
		case reason == "global_exhausted":
			return []string{"Yes, in " + d.GetRegion() + ": a request asks for more than is left."}
		case reason == "lease_empty":
			return []string{"Yes, in " + d.GetRegion() + ": a request asked for more than the region may spend, and did not get it in time."}
		}
	}
	switch {
	case len(l.GetAway()) > 0:
		return []string{"Perhaps in " + l.GetAway()[0].GetRegion() + ", which denies what is more than it may spend without asking."}
	case c.GetKey().GetDenied() >= 0.5:
		return []string{"No, not any more."}
	}
	return []string{"No."}
}

// left returns the whole tokens that are left of a budget, as X-RateLimit-Remaining does.
func left(b *quoratev1.BudgetUsage) float64 { return math.Floor(tokens(b.GetLeftMicrotokens())) }

// usedOf returns the part of a budget that is used.
func usedOf(b *quoratev1.BudgetUsage) float64 {
	return tokens(b.GetUsedMicrotokens()) / max(tokens(b.GetLimitMicrotokens()), 1)
}

// spent is rounded up, so that it makes the limit together with left.
func spent(b *quoratev1.BudgetUsage) float64 { return math.Ceil(tokens(b.GetUsedMicrotokens())) }

func tokens(microtokens int64) float64 { return float64(microtokens) / float64(quota.Token) }
