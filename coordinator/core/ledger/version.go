package ledger

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// guardsLentShares reports whether a release is refused if it would wake a share that other regions may still hold.
func guardsLentShares(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// announcesUpgrade reports whether an upgrade to this version creates a new configuration.
func announcesUpgrade(v quota.ClusterVersion) bool { return v >= quota.BudgetVersion }

// recordsVersions reports whether the history stores the numbers of an upgrade to this version.
func recordsVersions(v quota.ClusterVersion) bool { return v >= quota.SettlementVersion }

// remembersDrainedWeights reports whether a drained region has a WeightBeforeDrain.
func remembersDrainedWeights(v quota.ClusterVersion) bool { return v >= quota.CommandsVersion }

// hasCustomRates reports whether a customer can have a custom rate limit.
func hasCustomRates(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// renamesKeyLimits reports whether temporary limits and own rates follow a limit that is renamed.
func renamesKeyLimits(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// hasBudgets reports whether the coordinators count limits of a day or more.
func hasBudgets(v quota.ClusterVersion) bool { return v >= quota.BudgetVersion }

// keepsRemovedRegions reports whether a removed region stays until its usage is booked.
func keepsRemovedRegions(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// billsReturningRegions reports whether a region that was removed by force is billed when it returns.
func billsReturningRegions(v quota.ClusterVersion) bool { return v >= quota.FailoverVersion }

// capsAtOldShare reports whether no more is reserved for an unavailable region than its old share.
func capsAtOldShare(v quota.ClusterVersion) bool { return v >= quota.ResilienceVersion }

// keepsUsageBeforeReset reports whether a key gets its earlier usage back when its reset is removed.
func keepsUsageBeforeReset(v quota.ClusterVersion) bool { return v >= quota.FailoverVersion }

// countsExcessInWindows reports whether a fixed window counts what a region kept because it missed a lower limit.
func countsExcessInWindows(v quota.ClusterVersion) bool { return v >= quota.FailoverVersion }

// hasGenerations reports whether rates get generations.
func hasGenerations(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// keepsSampleKeys reports whether an account of unseen keys keeps its key for as long as its limit counts that.
func keepsSampleKeys(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }

// remembersRemovedRules reports whether the unseen keys of a removed rule keep their account until it has refilled.
func remembersRemovedRules(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }

// hasJournal reports whether new accounts come from the journal, and not from the accounts of unseen keys.
func hasJournal(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// keepsOwnShares reports whether the limit of a single key keeps its standing shares when its rule's number changes.
func keepsOwnShares(v quota.ClusterVersion) bool { return v >= quota.StrictVersion }

// paysWithoutSession reports whether pools pay remote charges for a region whose store is unavailable.
func paysWithoutSession(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }

// paysForWindows reports whether the pools of windows pay remote charges.
func paysForWindows(v quota.ClusterVersion) bool { return v >= quota.ServingVersion }

// paysDuringEdits reports whether pools pay remote charges without a session while regions use different limits.
func paysDuringEdits(v quota.ClusterVersion) bool { return v >= quota.DefaultsVersion }

// keepsCounters reports whether a session can inherit the slots of an earlier incarnation.
func keepsCounters(v quota.ClusterVersion) bool { return v >= quota.ServingVersion }

// remoteChargeVersion is the first version whose pools pay remote charges.
const remoteChargeVersion = quota.StrictVersion

// censusVersion is the first version in which a census fills the buckets of unused keys after an edit.
const censusVersion = quota.CommandsVersion

func takesCensus(v quota.ClusterVersion) bool { return v >= censusVersion }
