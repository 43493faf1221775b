package lease

import "github.com/quorate/quorate/coordinator/quota"

// recordsGrowthByGroup reports whether the record of a configuration may have blob.Groups, which older agents ignore.
func recordsGrowthByGroup(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }

// recordsGrowthByCase reports whether it may have limitGrowth.Cases, which older agents would misread.
func recordsGrowthByCase(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }
