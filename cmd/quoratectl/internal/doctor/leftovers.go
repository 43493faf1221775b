package doctor

import (
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkLeftovers warns of regions whose agents may not search their Redis for the keys of former customers.
func checkLeftovers(regions []*quoratev1.Region) []check {
	var names []string
	for _, r := range regions {
		if r.GetNeedsScan() {
			names = append(names, r.GetName())
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []check{{
		Check: "leftovers", OK: true,
		Found:  "Redis in " + strings.Join(names, ", ") + " may keep keys that name former customers, which no limit uses",
		Advice: "Agents delete them once they may use SCAN: run ACL SETUSER USER +scan on each of its servers",
	}}
}
