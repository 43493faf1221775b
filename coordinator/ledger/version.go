package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// Version returns the cluster version. It is at least quota.FirstVersion.
func (l *Ledger) Version() quota.ClusterVersion { return l.version.OrFirst() }

// Allows returns an ErrNeedsUpgrade unless the cluster has this version, or a later one.
func (l *Ledger) Allows(needed quota.ClusterVersion) error {
	if needed <= l.Version() {
		return nil
	}
	return fmt.Errorf("%w: this needs cluster version %d, and the cluster has version %d. See quoratectl cluster upgrade --dry-run",
		ErrNeedsUpgrade, needed, l.Version())
}

func (l *Ledger) upgrade(op Upgrade) error {
	if l.cluster == "" || op.Version > quota.NewestVersion {
		return ErrInvalid
	}
	if l.raise(op.Version) {
		if op.Version >= quota.BudgetVersion {
			l.reconfigure(l.next(func(*Config) {})) // regions learn of budgets and of later versions with a configuration
		}
		l.record(Edit{Origin: op.Origin})
	}
	return nil
}

// raise sets the version if that is later than the present one, and reports whether it was.
func (l *Ledger) raise(to quota.ClusterVersion) bool {
	if to <= l.Version() {
		return false
	}
	l.version = to
	return true
}
