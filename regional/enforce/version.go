package enforce

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// All agents must decide alike during a rolling upgrade, so new behaviour waits until the cluster version is raised.
// This file has every comparison of cluster versions in the package. A feature that is only on or off is a predicate
// of snapshot, below. Where an older version needs code of its own, the call goes through behaviour.

// behaviour is the steps of charging a budget that older cluster versions implement differently. The methods of
// newestVersion are declared next to their callers, and the files frozen_*.go override some of them.
type behaviour interface {
	dateAccount(t *task, it *item)
	chargedAt(t *task) quota.Micros
	decideEnforced(ctx context.Context, t *task) (askResult, error)
	billsShadow(t *task, it *item) bool
}

// accountBehaviour is the part that can differ between the accounts of one request: what the store is asked, and how
// its answer is read.
type accountBehaviour interface {
	ask(ac *account, a bucket.Ask, policy bucket.Holding) budget.Ask
	recordOutcome(ac *account, o budget.Outcome, policy bucket.Holding) bucket.Verdict
}

// newestVersion is the behaviour of the newest cluster version.
type newestVersion struct{}

// newSnapshot returns the snapshot of an adoption, with the behaviour of its cluster.
func (e *Enforcer) newSnapshot(a *lease.Adoption) *snapshot {
	s := &snapshot{Adoption: a, behaviour: newestVersion{}}
	switch {
	case a.Cluster < quota.InvoiceVersion:
		s.behaviour = version4{}
	case a.Cluster < quota.EnforcementVersion, e.cfg.Wall == nil: // an agent always has a Wall
		s.behaviour = version6{}
	case a.Cluster < quota.ResilienceVersion:
		s.behaviour = version8{}
	}
	return s
}

// overridesKeepOtherKinds reports whether an override replaces only its own kind of limit, and not the whole rule.
func (s *snapshot) overridesKeepOtherKinds() bool { return s.Cluster >= quota.InvoiceVersion }

// hasLocalFull reports whether the policy on_store_failure: local_full exists.
func (s *snapshot) hasLocalFull() bool { return s.Cluster >= quota.EnforcementVersion }

// waitsGrowWithRoundTrip reports whether the default wait for a lease is longer in a region far from the coordinators.
func (s *snapshot) waitsGrowWithRoundTrip() bool { return s.Cluster >= quota.EnforcementVersion }

// fallbackKnowsUsage reports whether the in-memory fallback starts from what the agent last saw in the store: the
// remainder of a local-first budget, and the level of a bucket that denied.
func (s *snapshot) fallbackKnowsUsage() bool { return s.Cluster >= quota.ResilienceVersion }

// budgetsSurviveSlowStore reports whether on_store_failure decides a budget after storeTooSlow. If not, it denies.
func (s *snapshot) budgetsSurviveSlowStore() bool { return s.Cluster >= quota.ResilienceVersion }

// outwaitsHungStore reports whether the fallback's wait for an allowance grows with the round trip too.
func (s *snapshot) outwaitsHungStore() bool { return s.Cluster >= quota.ServingVersion }

// hasTallies reports whether the leader approves remote charges that no bucket can pay.
func (s *snapshot) hasTallies() bool { return s.Cluster >= quota.ServingVersion }

// reportsTimeouts reports whether decisions can have Decision.TimedOut.
func (s *snapshot) reportsTimeouts() bool { return s.Cluster >= quota.ResilienceVersion }

// billsAllSpentCosts reports whether only max_debt caps what a settlement charges to a budget, and whether meters and
// shadow budgets count every denied cost that follows a probe.
func (s *snapshot) billsAllSpentCosts() bool { return s.Cluster >= quota.TeamsVersion }

// billsDespiteBans reports whether the late costs of a banned customer are charged.
func (s *snapshot) billsDespiteBans() bool { return s.Cluster >= quota.StrictVersion }

// concealsSettlements reports whether all agents understand Descriptor.Digests in a settlement that is handed over.
func concealsSettlements(v quota.ClusterVersion) bool { return v >= quota.TeamsVersion }

// letsStoreCatchUp reports whether agents keep to their parts for a moment after a long outage.
func (s *snapshot) letsStoreCatchUp() bool { return s.Cluster >= quota.OutageVersion }

// hasRemoteCharges reports whether another bucket of a limit may pay for a request that this region's denies.
func (s *snapshot) hasRemoteCharges() bool { return s.Cluster >= quota.StrictVersion }
