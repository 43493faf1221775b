package parts

import "github.com/quorate/quorate/coordinator/quota"

// OverwriteNeedsName reports whether Clashes.Overwritten is an error without --name. In older clusters it is a warning.
func OverwriteNeedsName(cluster quota.ClusterVersion) bool { return cluster >= quota.TeamsVersion }
