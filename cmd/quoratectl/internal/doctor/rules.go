package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkRules reports rule sources that failed to load, grouping nodes with the same problem. If there are none, it
// checks for regions with outdated rules.
func checkRules(nodes []health.Node, regions *quoratev1.ListRegionsResponse) check {
	byProblem := map[string][]string{}
	for _, n := range nodes {
		if n.RulesProblem != "" {
			byProblem[n.RulesProblem] = append(byProblem[n.RulesProblem], n.Node)
		}
	}
	if len(byProblem) == 0 {
		return checkConfig(regions)
	}
	var problems []string
	for _, p := range slices.Sorted(maps.Keys(byProblem)) {
		problems = append(problems, strings.Join(byProblem[p], ", ")+": "+strings.ReplaceAll(p, "\n", "; "))
	}
	return result("rules", "", problems, "Fix that; the coordinators reload their --rules automatically")
}

func checkConfig(a *quoratev1.ListRegionsResponse) check {
	var problems []string
	advice := "Wait a minute, then check the agents' logs"
	for _, r := range a.GetRegions() {
		switch {
		case r.GetWaitingRule() != "":
			held := cmp.Or(r.GetWaitingKey(), "the rule "+r.GetWaitingRule())
			problems = append(problems, r.GetName()+" has old rules until other regions free its share of "+held)
			advice = "That takes seconds, or the length of a sliding window, while all regions are connected. " +
				"quoratectl explain shows who holds a key"
		case r.GetConfigConfirmed() != a.GetConfigVersion() && !r.GetWithoutRedis():
			problems = append(problems, r.GetName()+" has old rules")
		}
	}
	return result("rules", "the same in all regions", problems, advice)
}

// checkStranded reports customer records that no rule applies to. It returns nil if there are none.
func checkStranded(a *quoratev1.GetRulesResponse) []check {
	s := show.ToStranded(a.GetStranded())
	if s == nil {
		return nil
	}
	return []check{result("customers", "", []string{"no rule applies to " + s.Sum()},
		"Restore their rule, or set `was` to its former name. Otherwise "+show.MoveHint+"; then remove them")}
}
