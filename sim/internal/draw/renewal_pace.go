package draw

// EagerRenewals makes agents renew as often as package uplink does. Other runs use the interval of release 0.4.0, so
// leases expire more often. Renewals dominate the cost of long runs, so few of those enable it.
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
