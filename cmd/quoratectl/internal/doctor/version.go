package doctor

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// hasEnforcementModes reports whether rate limits may set `enforcement`.
func hasEnforcementModes(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }
