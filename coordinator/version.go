package coordinator

import (
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// versions implements rpc.Versions.
type versions struct{ node *Node }

func (v versions) Cluster() (version quota.ClusterVersion) {
	v.node.fsm.View(func(l *ledger.Ledger) { version = l.Version() })
	return version
}

func (v versions) Members() map[string]uint32 { return v.node.raft.Protocols() }

// recordsDroppedCharges reports whether the books record when a region has dropped charges.
func recordsDroppedCharges(v quota.ClusterVersion) bool { return v >= quota.ResilienceVersion }

// recordsEachDelivery reports whether the log records the events that were delivered out of order.
func recordsEachDelivery(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }

// restoresGenerations reports whether a restore gives rate limits their generations.
func restoresGenerations(v quota.ClusterVersion) bool { return v >= quota.EnforcementVersion }

// isNamedAtFounding reports whether nodes include the version when they compare their founding settings.
func isNamedAtFounding(v quota.ClusterVersion) bool { return v > quota.FirstVersion }

// recordsRestoreAsAbsence reports whether a restore is recorded as an absence of all regions.
func recordsRestoreAsAbsence(v quota.ClusterVersion) bool { return v == quota.CustomerVersion }

// hasDialects reports whether rules may use the envoyproxy dialect.
func hasDialects(v quota.ClusterVersion) bool { return v >= quota.DialectVersion }

// hasOverrideReplaces reports whether rules may use `override_replaces`.
func hasOverrideReplaces(v quota.ClusterVersion) bool { return v >= quota.OutageVersion }
