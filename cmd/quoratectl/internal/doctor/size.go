package doctor

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The supported sizes, as documented in docs/capacity.md. A larger cluster only gets a warning.
const (
	supportedRegions = 30
	supportedLimits  = 5000
	supportedBudgets = 2000
	// supportedBudgetRegions bounds budgets times regions, because each region has allowances for each budget.
	supportedBudgetRegions = 6000
)

const sizeAdvice = "Edits can then stall the leader, so that strict limits deny requests. " +
	"Let one rule cover many values, or split the cluster; see docs/capacity.md#supported-sizes"

// SizeWarning describes how a cluster exceeds the supported sizes, or returns "" if it does not.
func SizeWarning(set *rules.Set, regions []*quoratev1.Region) string {
	checks := checkSize(set, regions)
	if len(checks) == 0 {
		return ""
	}
	return checks[0].Found + ". " + checks[0].Advice
}

// checkSize warns if the cluster exceeds the supported sizes. The check still passes.
func checkSize(set *rules.Set, regions []*quoratev1.Region) []check {
	limits := 0
	for _, r := range set.Rules() {
		limits += len(r.Limits)
	}
	budgets := len(set.Budgets())
	regionCount := len(weightsOf(regions))
	maxBudgets := min(supportedBudgets, supportedBudgetRegions/max(1, regionCount))

	var found []string
	if regionCount > supportedRegions {
		found = append(found, fmt.Sprintf("%d regions exceed the supported %d", regionCount, supportedRegions))
	}
	if limits > supportedLimits {
		found = append(found, fmt.Sprintf("%d limits exceed the supported %d", limits, supportedLimits))
	}
	if budgets > maxBudgets {
		text := fmt.Sprintf("%d budgets exceed the supported %d", budgets, maxBudgets)
		if maxBudgets < supportedBudgets {
			text += fmt.Sprintf(" for %d regions", regionCount)
		}
		found = append(found, text)
	}
	if len(found) == 0 {
		return nil
	}
	return []check{{Check: "size", OK: true, Found: strings.Join(found, "; "), Advice: sizeAdvice}}
}
