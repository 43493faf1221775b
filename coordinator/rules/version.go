package rules

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// hasBudgets reports whether the coordinators count limits of a day or more.
func hasBudgets(v quota.ClusterVersion) bool { return v >= quota.BudgetVersion }

// movesAccounts reports whether accounts follow a budget that is renamed.
func movesAccounts(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// overridesKeepOtherKinds reports whether an override replaces only its own kind of limit.
func overridesKeepOtherKinds(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// overridesHaveMultipliers reports whether the period of an override may be several units.
func overridesHaveMultipliers(v quota.ClusterVersion) bool { return v >= quota.CustomerVersion }

// defaultsToLocalFull reports whether token buckets default to `on_store_failure: local_full`.
func defaultsToLocalFull(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// defaultsToBounded reports whether strict token buckets default to `on_store_failure: bounded`.
func defaultsToBounded(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }

// boundsWindows reports whether strict windows have `on_store_failure: bounded` too.
func boundsWindows(v quota.ClusterVersion) bool { return v >= quota.ServingVersion }

// pinsGenerations reports whether a key keeps its generation when it moves to a rule with a higher one.
func pinsGenerations(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }
