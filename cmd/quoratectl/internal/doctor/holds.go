package doctor

import (
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkHolds warns of regions that keep overdue holds from expiring. It returns no check if there are none.
func checkHolds(regions []*quoratev1.Region) []check {
	var names []string
	for _, r := range regions {
		if r.GetHasOverdueHolds() {
			names = append(names, r.GetName())
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []check{{
		Check: "holds", OK: true,
		Found: "overdue holds lower what customers have left, and cannot expire without a report from " +
			strings.Join(names, ", "),
		Advice: "Restore the region's agents and Redis, or remove it: see docs/failover.md#a-region-is-lost",
	}}
}
