package draw

// EagerRenewals gives the agents the pace of package uplink. In other worlds they have that of release 0.4.0, under
// which leases expire more often. A long world consists mostly of renewals, so few of these have the feature.
var EagerRenewals = add(Feature{
	Name: "agents that renew every second",
	When: func(w *World) bool {
		percent := 50
		if w.Has(Long) {
			percent = 5
		}
		return w.source("renewal pace").IntN(100) < percent
	},
})
