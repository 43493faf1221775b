package uplink

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// servesBlocks reports whether a coordinator with this protocol number serves the blocklist.
func servesBlocks(v quota.ClusterVersion) bool { return v >= quota.CustomerVersion }
