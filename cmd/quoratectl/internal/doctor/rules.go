package doctor

import (
	"cmp"
	"fmt"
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

// checkConfig reports the regions that have not confirmed the latest change. One that has never had an agent is left to
// checkRegions.
func checkConfig(a *quoratev1.ListRegionsResponse) check {
	var problems, unserved []string
	advice := "Wait a minute, then check the agents' logs"
	for _, r := range a.GetRegions() {
		switch {
		case neverConnected(r):
			unserved = append(unserved, r.GetName())
		case r.GetWaitingRule() != "":
			held := cmp.Or(r.GetWaitingKey(), "the rule "+r.GetWaitingRule())
			problems = append(problems, r.GetName()+" has old rules until other regions free its share of "+held)
			advice = "That takes seconds, or the length of a sliding window, while all regions are connected. " +
				"quoratectl explain shows who holds a key"
		case r.GetConfigConfirmed() != a.GetConfigVersion() && !r.GetWithoutRedis():
			problems = append(problems, describeOutdated(r, a.GetRulesVersion()))
		}
	}
	return result("rules", describeRules(a, unserved), problems, advice)
}

// describeOutdated says what a region lacks. latest is the version of the rules, or 0 if the leader does not report it.
func describeOutdated(r *quoratev1.Region, latest uint64) string {
	switch have := r.GetRulesVersion(); {
	case latest == 0:
		return r.GetName() + " has old rules"
	case have == 0:
		return r.GetName() + " has no rules yet"
	case have == latest:
		return fmt.Sprintf("%s has rules version %d, but not the latest change of a key's limit or of the regions",
			r.GetName(), have)
	default:
		return fmt.Sprintf("%s has old rules (version %d instead of %d)", r.GetName(), have, latest)
	}
}

// describeRules summarizes rules that all regions have, except those that have never had an agent.
func describeRules(a *quoratev1.ListRegionsResponse, unserved []string) string {
	if a.GetRulesVersion() == 0 {
		return "none yet: apply them with quoratectl rules apply FILE"
	}
	name := fmt.Sprintf("version %d", a.GetRulesVersion())
	switch {
	case len(unserved) > 0:
		return name + ", which " + strings.Join(unserved, ", ") + " will get when an agent connects"
	case len(a.GetRegions()) == 0:
		return name
	}
	return name + " in all regions"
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
