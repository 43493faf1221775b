package planner

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// isSentToRegions reports whether configurations include the cluster version.
func isSentToRegions(v quota.ClusterVersion) bool { return v >= quota.CustomerVersion }

// hasLocalFirstRates reports whether regions report their usage of local-first rate limits.
func hasLocalFirstRates(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// hasRemoteCharges reports whether one bucket of a limit may pay for a request in another region.
func hasRemoteCharges(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// paysWithoutSession reports whether that includes the requests of a region whose store is unavailable.
func paysWithoutSession(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }

// keepsCounters reports whether a new incarnation of a store can keep the counters of the one before it.
func keepsCounters(v quota.ClusterVersion) bool { return v >= quota.ServingVersion }

// hasTallies reports whether the leader approves charges without a session that no bucket can pay, and whether windows
// take such charges.
func hasTallies(v quota.ClusterVersion) bool { return v >= quota.ServingVersion }
