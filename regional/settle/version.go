package settle

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// keepsSettlements reports whether the coordinators keep the settlements that an agent hands over.
func keepsSettlements(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// copiesSettlements reports whether the coordinators get early copies of deferred settlements. Older versions would
// store their secrets in plain text.
func copiesSettlements(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }
