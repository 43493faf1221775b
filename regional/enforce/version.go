package enforce

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// This file chooses how budgets are charged, when rules are adopted. The methods of today stand beside their callers.
// The files frozen_*.go override some of them for clusters that are not upgraded. Nobody else needs to read those.

// conduct is all that a decision does differently with budgets in some cluster version.
type conduct interface {
	dateAccount(t *task, it *item)
	chargedAt(t *task) quota.Micros
	takeEnforced(ctx context.Context, t *task) (ending, error)
	keepRefunds(t *task)
	billsShadow(t *task, it *item) bool
}

// accountConduct is the same for what one account says to the store, and hears from it.
type accountConduct interface {
	ask(ac *account, a bucket.Ask, policy bucket.Holding) budget.Ask
	hear(ac *account, o budget.Outcome, policy bucket.Holding) bucket.Verdict
}

// today is the conduct of the newest version.
type today struct{}

// newSnapshot returns the snapshot of an adoption, with the conduct of its cluster.
func (e *Enforcer) newSnapshot(a *lease.Adoption) *snapshot {
	s := &snapshot{Adoption: a, conduct: today{}}
	switch {
	case a.Cluster < quota.InvoiceVersion:
		s.conduct = version4{}
	case a.Cluster < quota.EnforcementVersion, e.cfg.Wall == nil: // an agent always has a Wall
		s.conduct = version6{}
	}
	return s
}
