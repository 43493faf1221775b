package doctor

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

// checkZones says which time zone data the nodes have. Different data is wrong if it gives a zone of the rules other
// clocks, because periods would then end as the leader of the day thinks. Releases up to 0.2.0 get no check.
func checkZones(nodes []health.Node) []check {
	by := map[string][]string{}
	digests := map[string]string{}
	disputed := map[string]bool{}
	for _, n := range nodes {
		if n.TimeZoneData != "" {
			by[n.TimeZoneData] = append(by[n.TimeZoneData], n.Node)
		}
		for zone, digest := range n.Zones {
			if other, seen := digests[zone]; seen && other != digest {
				disputed[zone] = true
			}
			digests[zone] = digest
		}
	}
	if len(by) == 0 {
		return nil
	}
	var sources []string
	for _, data := range slices.Sorted(maps.Keys(by)) {
		sources = append(sources, strings.Join(by[data], ", ")+": "+data)
	}
	found := strings.Join(sources, "; ")
	var problems []string
	switch {
	case len(disputed) > 0:
		zones := strings.Join(slices.Sorted(maps.Keys(disputed)), ", ")
		problems = []string{"the nodes disagree about the time in " + zones, found}
	case len(by) > 1:
		found += "; they differ, but not in any zone that the rules use"
	}
	return []check{result("time zones", found, problems,
		"Update the time zone data on all nodes, and restart them: see docs/install.md#time-zones")}
}
