package regional

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// keepsSettlements reports whether the coordinators keep the settlements that an agent hands over.
func keepsSettlements(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }
