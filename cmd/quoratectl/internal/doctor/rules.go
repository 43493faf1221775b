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

// checkRules finds sources of rules that are not in force, and else regions with old rules. Nodes with the same problem
// are named together.
func checkRules(nodes []health.Node, regions *quoratev1.ListRegionsResponse) check {
	by := map[string][]string{}
	for _, n := range nodes {
		if n.RulesProblem != "" {
			by[n.RulesProblem] = append(by[n.RulesProblem], n.Node)
		}
	}
	if len(by) == 0 {
		return checkConfig(regions)
	}
	var problems []string
	for _, p := range slices.Sorted(maps.Keys(by)) {
		problems = append(problems, strings.Join(by[p], ", ")+": "+strings.ReplaceAll(p, "\n", "; "))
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

// checkStranded finds records that no rule counts. It returns no check while all are counted.
func checkStranded(a *quoratev1.GetRulesResponse) []check {
	s := show.ToStranded(a.GetStranded())
	if s == nil {
		return nil
	}
	return []check{result("customers", "", []string{"no rule applies to " + s.Sum()},
		"Restore their rule, or set `was` to its former name. Otherwise "+show.MoveHint+"; then remove them")}
}
