package coordinator

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// A release serves only at quota.OldestVersion or later. A leader that finds older data, in its log or from a backup,
// first migrates it with one entry, ledger.Upgrade.
//
// Before quota.BudgetVersion, the usage of long limits is only in the regions' Redis. The books would hand out again
// what a missing region has spent, so the leader waits until every region can report.

// migrationPoll is how often a leader looks whether the regions have connected.
const migrationPoll = 250 * time.Millisecond

// pendingMigration is a term whose leader waits for the regions. It implements rpc.Migration.
type pendingMigration struct {
	term *term
	// reason wraps rpc.ErrMigrating, and names the regions.
	reason error
}

func (m *pendingMigration) Regions() (shares quota.Shares) {
	m.term.node.fsm.View(func(l *ledger.Ledger) { shares = l.Current().Shares })
	return shares
}

func (m *pendingMigration) RemoveRegion(ctx context.Context, op ledger.RemoveRegion) (ledger.Result, error) {
	return m.term.commitOne(ctx, op)
}

func (n *Node) needsMigration() bool { return versions{n}.Cluster() < quota.OldestVersion }

// migrate returns when the data is migrated, or the attempt has failed. t must have no planner.
func (n *Node) migrate(ctx context.Context, t *term) {
	defer n.migrating.Store(nil)
	from := versions{n}.Cluster()
	if from < quota.BudgetVersion && !n.awaitRegions(ctx, t) {
		n.rpc.Agents.Streams.End(rpc.ErrNotLeader)
		return
	}
	to := n.migrationTarget(from)
	if _, err := t.commitOne(ctx, n.cfg.upgradeOp(from, to, "migration")); err != nil {
		n.log.Warn("failed to migrate the data of an older release; retrying", slog.Any("error", err))
		return
	}
	n.log.Info("migrated the data of an older release", slog.Any("from", from), slog.Any("to", to))
}

// migrationTarget returns the version to which older data goes. There is no way back from a migration, so that is the
// newest one, unless a setting holds it, or a member of the previous release could not follow.
//
// Data from before budgets stops short of the newest version, which changes the algorithm of long limits. The regions
// must first move their usage out of the buckets, and the usual upgrade a day later leaves them the time.
func (n *Node) migrationTarget(from quota.ClusterVersion) quota.ClusterVersion {
	if from < quota.BudgetVersion {
		return quota.OldestVersion
	}
	to := n.cfg.highestVersion()
	for _, protocol := range n.raft.Protocols() {
		to = min(to, quota.ClusterVersion(protocol))
	}
	return max(to, quota.OldestVersion)
}

// awaitRegions waits until every region can report its usage. It returns false if the term ends first.
func (n *Node) awaitRegions(ctx context.Context, t *term) bool {
	reminder := rate.Sometimes{Interval: 10 * time.Second}
	for ctx.Err() == nil && n.raft.Leads(t.number) {
		var obstacles []string
		t.with(func(now quota.Micros, l *ledger.Ledger) {
			v := rpc.View{Ledger: l, Now: now, Timing: n.cfg.Timing}
			obstacles = n.rpc.Admin.MigrationObstacles(v, n.cfg.highestVersion())
		})
		if len(obstacles) == 0 {
			return true
		}
		reason := fmt.Errorf("%w: %s", rpc.ErrMigrating, strings.Join(obstacles, "; "))
		previous := n.migrating.Swap(&pendingMigration{term: t, reason: reason})
		if previous != nil && previous.reason.Error() != reason.Error() {
			reminder = rate.Sometimes{Interval: reminder.Interval}
		}
		reminder.Do(func() { n.log.Warn(reason.Error()) })
		pause(ctx, migrationPoll)
	}
	return false
}

// whyNotMigrated returns for what this leader waits before it migrates, or nil.
func (n *Node) whyNotMigrated() error {
	if m := n.migrating.Load(); m != nil {
		return m.reason
	}
	return nil
}

// commitOne commits an operation. If the ledger refuses it, the error is the ledger's.
func (t *term) commitOne(ctx context.Context, op ledger.Op) (ledger.Result, error) {
	res, err := t.commit(ctx, []ledger.Op{op})
	if err != nil {
		return res, err
	}
	return res, errors.Join(res.Errs...)
}
