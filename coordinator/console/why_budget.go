package console

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// sayOfBudget answers for a budget: whether it denies, what is used, and what each region may spend. c is nil if the leader does not
// count the key's requests.
func sayOfBudget(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	b := l.GetBudget()
	if b.GetMeter() {
		return []string{"No: a meter only counts.", sayUse(b, "") + " in this period."}
	}
	used := sayUse(b, " ("+percent(usedOf(b))+")")
	if end := b.GetWindowEndUs(); end > 0 && balance(b) > 0 {
		used += ". The period ends " + clock(end/int64(quota.Second))
	} else if end > 0 {
		used += " until " + clock(end/int64(quota.Second))
	}
	says := append(verdictOnBudget(l, c), used+".")
	if b.GetOwnLimit() {
		says = append(says, "The customer has a custom limit.")
	}
	var parts []string
	for _, d := range l.GetDemand() {
		parts = append(parts, d.GetRegion()+" "+number(math.Floor(tokens(d.GetAllowanceMicrotokens()))))
	}
	switch {
	case left(b) <= 0:
	case l.GetEnforcement() != "":
		says = append(says, "It is local-first: each region may spend all that is left, as far as it knows.")
	case len(parts) > 0:
		says = append(says, "Each region may spend this much without coordination: "+strings.Join(parts, ", ")+".")
	}
	for _, a := range l.GetAway() {
		says = append(says, a.GetRegion()+" is unreachable. Its usage is added when it reconnects.")
	}
	if c.GetKey().GetDenied() >= 0.5 {
		says = append(says, passes(c))
	}
	return says
}

// sayUse says what is used and left of a budget, without a full stop. part follows what is used.
func sayUse(b *quoratev1.BudgetUsage, part string) string {
	if b.GetPrepaid() {
		return "The balance is " + number(balance(b))
	}
	if b.GetMeter() {
		return number(spent(b)) + " are counted"
	}
	used := fmt.Sprintf("%s of %s are used%s", number(spent(b)), number(tokens(b.GetLimitMicrotokens())), part)
	if balance(b) > 0 && left(b) > 0 {
		return fmt.Sprintf("%s, and %s are left with the balance of %s", used, number(left(b)), number(balance(b)))
	}
	return used + ", and " + number(left(b)) + " are left"
}

// sayTerms says what a customer has: "own 20,000 a month + 5,000 balance".
func sayTerms(b *quoratev1.BudgetUsage) string {
	if b.GetPrepaid() {
		return "prepaid, " + number(balance(b)) + " balance"
	}
	if b.GetMeter() {
		return "metered per " + periodName(b.GetPeriod())
	}
	says := every(tokens(b.GetLimitMicrotokens()), b.GetPeriod())
	if b.GetOwnLimit() {
		says = "custom " + says
	}
	if balance(b) > 0 {
		says += " + " + number(balance(b)) + " balance"
	}
	return says
}

// every words a limit by its period, which is like "month" or "2 weeks".
func every(amount float64, period string) string {
	switch {
	case strings.Contains(period, " "):
		return number(amount) + " in " + period
	case period == "hour":
		return number(amount) + " an hour"
	}
	return number(amount) + " a " + period
}

// periodName returns "month" for "month", and "period of 2 weeks" for "2 weeks".
func periodName(period string) string {
	if strings.Contains(period, " ") {
		return "period of " + period
	}
	return period
}

// periodOf returns a period like "second" or "10 minutes".
func periodOf(unit string, multiplier uint32) string {
	if multiplier > 1 {
		return fmt.Sprintf("%d %ss", multiplier, unit)
	}
	return unit
}

// isSpent reports whether nothing is left of a budget. It is false for a meter, and for a rate (nil).
func isSpent(b *quoratev1.BudgetUsage) bool { return b != nil && !b.GetMeter() && left(b) == 0 }

func balance(b *quoratev1.BudgetUsage) float64 { return math.Floor(tokens(b.GetBalanceMicrotokens())) }

// verdictOnBudget says whether a budget denies, and why.
func verdictOnBudget(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) []string {
	switch b := l.GetBudget(); {
	case c.GetKey().GetShadow():
		return []string{"No: this rule is in shadow mode (dry run)."}
	case b.GetPrepaid() && left(b) == 0:
		return []string{"Yes: it is prepaid, and the balance is exhausted."}
	case b.GetLimitMicrotokens() == 0 && left(b) == 0:
		return []string{"Yes: the limit is 0."}
	case b.GetLeftMicrotokens() == 0:
		return []string{"Yes: its limit is exhausted."}
	}
	for _, d := range l.GetDemand() {
		switch reason := d.GetReason(); {
		case reason == "global_exhausted" && left(l.GetBudget()) == 0:
			return []string{"Yes: its limit is exhausted."}
		case reason == "global_exhausted":
			return []string{"Yes, in " + d.GetRegion() + ": a request asks for more than is left."}
		case reason == "region_unreachable":
			return []string{"Yes, in " + d.GetRegion() + ": an unreachable region holds the quota that a request needs."}
		case reason == "lease_empty":
			return []string{"Yes, in " + d.GetRegion() + ": a request asked for more than the region may spend, and did not get it in time."}
		}
	}
	switch region := mayDenyUnseen(l); {
	case region != "":
		return []string{"Possibly in " + region + ", which denies requests beyond its allowance."}
	case c.GetKey().GetDenied() >= 0.5:
		return []string{"No, not any more."}
	}
	return []string{"No."}
}

// mayDenyUnseen returns an unreachable region that may be denying requests for a budget, "" if there is none. One that
// goes on with a local-first budget has no reason to deny.
func mayDenyUnseen(l *quoratev1.ExplainedLimit) string {
	for _, a := range l.GetAway() {
		hasReason := func(d *quoratev1.RegionDemand) bool { return d.GetRegion() == a.GetRegion() && d.GetReason() != "" }
		if l.GetEnforcement() == "" || slices.ContainsFunc(l.GetDemand(), hasReason) {
			return a.GetRegion()
		}
	}
	return ""
}

// left returns the whole tokens that are left of a budget, as X-RateLimit-Remaining does.
func left(b *quoratev1.BudgetUsage) float64 { return math.Floor(tokens(b.GetLeftMicrotokens())) }

// usedOf returns the part of a budget that is used.
func usedOf(b *quoratev1.BudgetUsage) float64 {
	if b.GetMeter() {
		return 0
	}
	return tokens(b.GetUsedMicrotokens()) / max(tokens(b.GetLimitMicrotokens()), 1)
}

// spent is rounded up, so that it makes the limit together with left.
func spent(b *quoratev1.BudgetUsage) float64 { return math.Ceil(tokens(b.GetUsedMicrotokens())) }

func tokens(microtokens int64) float64 { return float64(microtokens) / float64(quota.Token) }
