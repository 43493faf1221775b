package coordinatorbench_test

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// ruleSize is a number of strict rate limits and of strict budgets.
type ruleSize struct{ rates, budgets int }

// sources returns one document for each of up to 100 teams. edit is added to the first rate limit of the first team.
func (s ruleSize) sources(edit int) (all []quota.Source) {
	const (
		rule    = "- {key: %s, value: v%d, descriptors: [{key: user, rate_limit: {%s}}]}\n"
		monthly = "unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}"
	)
	teams := min(max(2, s.rates/20), 100)
	for team := range teams {
		var text strings.Builder
		fmt.Fprintf(&text, "domain: team%d\ndescriptors:\n", team)
		for i := team; i < s.rates; i += teams {
			requests := 600
			if i == 0 {
				requests += edit
			}
			fmt.Fprintf(&text, rule, "route", i, fmt.Sprint("unit: minute, requests_per_unit: ", requests))
		}
		for i := team; i < s.budgets; i += teams {
			fmt.Fprintf(&text, rule, "feature", i, monthly)
		}
		all = append(all, quota.Source{Name: fmt.Sprintf("team%03d.yaml", team), Text: text.String()})
	}
	return all
}

// localFirstBudgets returns n domains with a monthly budget each.
func localFirstBudgets(n int) string {
	var documents []string
	for i := range n {
		documents = append(documents, fmt.Sprintf("domain: plan%d\ndescriptors: [{key: user, rate_limit: {unit: month, "+
			"requests_per_unit: 1000000, quota: {algorithm: fixed_window, enforcement: local_first}}}]\n", i))
	}
	return strings.Join(documents, "---\n")
}
