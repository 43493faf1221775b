package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkPartialPartitions finds regions that reach followers, but not the leader. It returns no check if there are none.
func checkPartialPartitions(s health.Status, regions []*quoratev1.Region) []check {
	var problems []string
	for _, r := range regions {
		followers := followersReachedBy(r, s.Nodes)
		if state := stateOf(r); len(followers) > 0 && (state == unreachable || state == unheard) {
			problems = append(problems, fmt.Sprintf("partial partition: %s reaches %s, but not the leader %s",
				r.GetName(), strings.Join(followers, ", "), s.Leader))
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return []check{result("network", "", problems,
		"Repair that link, or transfer leadership: quoratectl cluster step-down")}
}

// followersReachedBy returns the followers that a region's agents keep reconnecting to instead of the leader.
func followersReachedBy(r *quoratev1.Region, nodes []health.Node) (names []string) {
	for _, n := range nodes {
		if slices.Contains(n.StuckRegions, r.GetName()) {
			names = append(names, n.Node)
		}
	}
	return names
}
