package lease

import "github.com/quorate/quorate/coordinator/quota"

// recordsGrowthByGroup reports whether the record of a configuration may have blob.Groups, which older agents ignore.
func recordsGrowthByGroup(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }
