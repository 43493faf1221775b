package redisbucket

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// supportsPartitionCount reports whether all agents understand the URL option `partitions`.
func supportsPartitionCount(v quota.ClusterVersion) bool { return v >= quota.FleetVersion }

// claimsStores reports whether a cluster claims the Redis of each of its regions.
func claimsStores(v quota.ClusterVersion) bool { return v >= quota.ResilienceVersion }
