package console

import (
	"fmt"
	"math"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// factsOfBudget lists a budget's usage.
func factsOfBudget(l *quoratev1.ExplainedLimit) []detail {
	b := l.GetBudget()
	if b.GetMeter() {
		return []detail{{"Usage", sayUse(b, "") + " in this period"}}
	}
	facts := []detail{{"Usage", sayUse(b, " ("+percent(usedOf(b))+")")}}
	if end := b.GetWindowEndUs(); end > 0 {
		facts = append(facts, detail{"Resets", clock(end / int64(quota.Second))})
	}
	if b.GetOwnLimit() {
		facts = append(facts, detail{"Limit", "custom, from the customer's record"})
	}
	for _, a := range l.GetAway() {
		facts = append(facts, detail{"Not counted", a.GetRegion() + " is unreachable; its usage is added when it reconnects"})
	}
	return facts
}

// sayUse describes a budget's usage and remainder, without a full stop. suffix is inserted after the usage.
func sayUse(b *quoratev1.BudgetUsage, suffix string) string {
	if b.GetPrepaid() {
		return "The balance is " + number(balance(b))
	}
	if b.GetMeter() {
		return number(spent(b)) + " are counted"
	}
	used := fmt.Sprintf("%s of %s are used%s", number(spent(b)), number(tokens(b.GetLimitMicrotokens())), suffix)
	if balance(b) > 0 && left(b) > 0 {
		return fmt.Sprintf("%s, and %s are left with the balance of %s", used, number(left(b)), number(balance(b)))
	}
	return used + ", and " + number(left(b)) + " are left"
}

// sayTerms summarizes a customer's quota, like "custom 20,000 a month + 5,000 balance".
func sayTerms(b *quoratev1.BudgetUsage) string {
	if b.GetPrepaid() {
		return "prepaid, " + number(balance(b)) + " balance"
	}
	if b.GetMeter() {
		return "metered per " + periodName(b.GetPeriod())
	}
	text := formatLimit(tokens(b.GetLimitMicrotokens()), b.GetPeriod())
	if b.GetOwnLimit() {
		text = "custom " + text
	}
	if balance(b) > 0 {
		text += " + " + number(balance(b)) + " balance"
	}
	return text
}

// formatLimit formats an amount per period, where period is like "month" or "2 weeks".
func formatLimit(amount float64, period string) string {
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

func balance(b *quoratev1.BudgetUsage) float64 { return math.Floor(tokens(b.GetBalanceMicrotokens())) }

// left returns a budget's remaining tokens, rounded down like X-RateLimit-Remaining.
func left(b *quoratev1.BudgetUsage) float64 { return math.Floor(tokens(b.GetLeftMicrotokens())) }

// usedOf returns the fraction of a budget that is used.
func usedOf(b *quoratev1.BudgetUsage) float64 {
	if b.GetMeter() {
		return 0
	}
	return tokens(b.GetUsedMicrotokens()) / max(tokens(b.GetLimitMicrotokens()), 1)
}

// spent returns a budget's usage, rounded up so that spent and left add up to the limit.
func spent(b *quoratev1.BudgetUsage) float64 { return math.Ceil(tokens(b.GetUsedMicrotokens())) }

func tokens(microtokens int64) float64 { return float64(microtokens) / float64(quota.Token) }
