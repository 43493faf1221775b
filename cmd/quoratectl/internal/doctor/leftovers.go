package doctor

import (
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkLeftovers warns of regions whose agents cannot search their Redis for the keys of former customers.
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
		Found: "Redis in " + strings.Join(names, ", ") + " may keep keys that name former customers, which no limit uses",
		Advice: "SCAN fails there, and the agents' log says why. If it is refused, run ACL SETUSER USER +scan on each " +
			"server. Behind a sharding proxy, delete the keys by hand: see docs/redis.md#keys-of-former-customers",
	}}
}
