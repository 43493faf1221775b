package console

import (
	"fmt"
	"math"
	"strings"

	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// factsOfBudget lists a budget's usage.
func factsOfBudget(l *quoratev1.ExplainedLimit) []detail {
	b := l.GetBudget()
	if b.GetMeter() {
		return []detail{{"Usage", sayUse(b, "") + " in this period"}}
	}
	facts := []detail{{"Usage", sayUse(b, " ("+percent(usedOf(b))+")")}}
	if b.GetHeldMicrotokens() > 0 {
		facts = append(facts, detail{"Estimates", sayHeld(b)})
	}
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
		return "The balance is " + amount(balance(b))
	}
	if b.GetMeter() {
		return amount(spent(b)) + " are counted"
	}
	used := fmt.Sprintf("%s of %s are used%s", amount(spent(b)), number(tokens(b.GetLimitMicrotokens())), suffix)
	if paid := protoconv.TotalFromBalance(b).Float(); paid > 0 {
		used += ", plus " + amount(paid) + " from the balance"
	}
	if balance(b) > 0 && left(b) > 0 {
		return fmt.Sprintf("%s, and %s are left with the balance of %s", used, amount(left(b)), amount(balance(b)))
	}
	return used + ", and " + amount(left(b)) + " are left"
}

// sayHeld describes the estimates of unsettled reservations.
func sayHeld(b *quoratev1.BudgetUsage) string {
	return amount(tokens(b.GetHeldMicrotokens())) + " held for running calls or late usage"
}

// sayTerms summarizes a customer's quota, like "custom 20,000 a month + 5,000 balance".
func sayTerms(b *quoratev1.BudgetUsage) string {
	if b.GetPrepaid() {
		return "prepaid, " + amount(balance(b)) + " balance"
	}
	if b.GetMeter() {
		return "metered per " + periodName(b.GetPeriod())
	}
	text := formatLimit(tokens(b.GetLimitMicrotokens()), b.GetPeriod())
	if b.GetOwnLimit() {
		text = "custom " + text
	}
	if balance(b) > 0 {
		text += " + " + amount(balance(b)) + " balance"
	}
	return text
}

// formatLimit formats an amount per period, where period is like "month" or "2 weeks".
func formatLimit(limit float64, period string) string {
	switch {
	case strings.Contains(period, " "):
		return number(limit) + " in " + period
	case period == "hour":
		return number(limit) + " an hour"
	}
	return number(limit) + " a " + period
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

func balance(b *quoratev1.BudgetUsage) float64 { return tokens(b.GetBalanceMicrotokens()) }

// left returns a budget's remaining tokens, as `quoratectl explain` shows them.
func left(b *quoratev1.BudgetUsage) float64 {
	_, rest := verdict.Amounts(b)
	return tokens(int64(rest))
}

// usedOf returns the fraction of a budget that is used.
func usedOf(b *quoratev1.BudgetUsage) float64 {
	if b.GetMeter() {
		return 0
	}
	return tokens(b.GetUsedMicrotokens()) / max(tokens(b.GetLimitMicrotokens()), 1)
}

// spent returns a budget's usage, as `quoratectl explain` shows it.
func spent(b *quoratev1.BudgetUsage) float64 {
	used, _ := verdict.Amounts(b)
	return tokens(int64(used))
}

// allowance rounds a region's part of a budget down: to hundredths if the budget is seen to count fractions, like the
// cents of a balance in dollars, and otherwise to whole tokens.
func allowance(b *quoratev1.BudgetUsage, part float64) float64 {
	if rest := left(b); rest == math.Floor(rest) {
		return math.Floor(part)
	}
	return math.Floor(math.Round(part*1e6)/1e4) / 100
}

// amount formats tokens with commas, and with the decimals that they have, like 1,499.2.
func amount(x float64) string {
	exact := quota.Tokens(math.Round(math.Abs(x) * float64(quota.Token)))
	text := number(float64(exact.Floor()))
	if _, decimals, ok := strings.Cut(exact.String(), "."); ok {
		text += "." + decimals
	}
	if x < 0 {
		return "-" + text
	}
	return text
}

func tokens(microtokens int64) float64 { return float64(microtokens) / float64(quota.Token) }
