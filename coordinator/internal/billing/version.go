package billing

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// importsBalances reports whether an import may include balances and usage.
func importsBalances(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// recordsChoosePlans reports whether a change of a record also selects the plan of its counter.
func recordsChoosePlans(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// anchorsHaveTimes reports whether an anchor keeps its time of day.
func anchorsHaveTimes(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// hasCustomRates reports whether a customer can have a custom rate limit.
func hasCustomRates(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// marksImportedPlans reports whether the books tell an imported plan from one that a request has named.
func marksImportedPlans(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }
