package backup

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// marksRestoredPeriods reports whether the books mark the periods that a restore has shortened.
func marksRestoredPeriods(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// hasBlocks reports whether the cluster can store blocks.
func hasBlocks(v quota.ClusterVersion) bool { return v >= quota.CustomerVersion }
