package doctor

import (
	"fmt"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

// checkLeaseOverload reports rules whose keys request leases faster than the leader can grant them.
func checkLeaseOverload(nodes []health.Node) []check {
	var problems []string
	for _, n := range nodes {
		for _, id := range n.CrowdedRules {
			problems = append(problems, fmt.Sprintf(
				"the keys of rule %s request more leases than the leader can grant, so some are denied below their limit", id))
		}
	}
	if len(problems) == 0 {
		return nil
	}
	const advice = "If the rule limits IP addresses or free API keys, set `enforcement: local_first` in its `quota`"
	return []check{result("leases", "", problems, advice)}
}
