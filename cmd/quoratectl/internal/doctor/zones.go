package doctor

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

// checkZones compares the nodes' time zone databases. A difference is a problem only if it affects a zone in the rules,
// because period boundaries would then depend on which node is the leader.
func checkZones(nodes []health.Node) []check {
	byData := map[string][]string{}
	digests := map[string]string{}
	conflicting := map[string]bool{}
	for _, n := range nodes {
		if n.TimeZoneData != "" {
			byData[n.TimeZoneData] = append(byData[n.TimeZoneData], n.Node)
		}
		for zone, digest := range n.Zones {
			if other, seen := digests[zone]; seen && other != digest {
				conflicting[zone] = true
			}
			digests[zone] = digest
		}
	}
	if len(byData) == 0 {
		return nil
	}
	var sources []string
	for _, data := range slices.Sorted(maps.Keys(byData)) {
		sources = append(sources, strings.Join(byData[data], ", ")+": "+data)
	}
	found := strings.Join(sources, "; ")
	var problems []string
	switch {
	case len(conflicting) > 0:
		zones := strings.Join(slices.Sorted(maps.Keys(conflicting)), ", ")
		problems = []string{"the nodes disagree about the time in " + zones, found}
	case len(byData) > 1:
		found += "; they differ, but not in any zone that the rules use"
	}
	return []check{result("time zones", found, problems,
		"Update the time zone data on all nodes, and restart them: see docs/install.md#time-zones")}
}
