package plan

import "github.com/quorate/quorate/coordinator/quota"

// isKnownVersion reports whether this build can simulate cluster version v.
func isKnownVersion(v quota.ClusterVersion) bool { return v <= quota.NewestVersion }
