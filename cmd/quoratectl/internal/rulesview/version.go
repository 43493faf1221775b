package rulesview

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// resetsRules reports whether the cluster accepts `limits reset --rule`.
func resetsRules(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }
