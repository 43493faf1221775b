package ledgercheck

import "github.com/quorate/quorate/coordinator/quota"

// paysWithoutSession reports whether pools pay remote charges for a region whose store is unavailable.
func paysWithoutSession(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }
