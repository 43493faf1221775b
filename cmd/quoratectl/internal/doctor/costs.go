package doctor

import (
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkCosts warns of the rules whose gateway seems to report costs after the work, although they do not say so.
func checkCosts(regions []*quoratev1.Region) []check {
	var ids []string
	for _, r := range regions {
		ids = append(ids, r.GetUndeclaredCosts()...)
	}
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	return []check{{
		Check: "costs", OK: true,
		Found: "in the last 15 minutes, agents have denied probes after denied costs, which are not billed, under " +
			strings.Join(slices.Compact(ids), ", "),
		Advice: "If the gateway reports costs after the work, set `costs: after` next to `domain`, or costs=after in " +
			"the xDS URL. Otherwise set `costs: before`",
	}}
}
