package coordinator

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A release serves only at quota.OldestVersion or later. A leader that finds older data, in its log or from a backup,
// first migrates it with one entry, ledger.Upgrade.
//
// Before quota.BudgetVersion, the usage of long limits is only in the regions' Redis. The books would hand out again
// what a missing region has spent, so the leader waits until every region can report. The regions then move
// that usage out of their buckets, which they find by the rules in effect. A limit with another algorithm has no such
// bucket, so the rules get their new defaults, and any other edit, only when all regions are done.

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
	publish := func(reason error) { n.migrating.Store(&pendingMigration{term: t, reason: reason}) }
	if from < quota.BudgetVersion && !t.awaitRegions(ctx, 0, rpc.ErrMigrating, publish) {
		n.rpc.Agents.Streams.End(rpc.ErrNotLeader)
		return
	}
	to := n.migrationTarget()
	var moved []budget.MovedPeriod
	n.fsm.View(func(l *ledger.Ledger) {
		if l.Books() != nil {
			moved = l.Books().LongerPeriodsToMove()
		}
	})
	if _, err := t.commitOne(ctx, n.cfg.upgradeOp(from, to, "migration")); err != nil {
		n.log.Warn("failed to migrate the data of an older release; retrying", slog.Any("error", err))
		return
	}
	n.log.Info("migrated the data of an older release", slog.Any("from", from), slog.Any("to", to))
	n.logMovedPeriods(moved)
}

// logMovedPeriods lists the running years whose ends a migration has moved, with what an operator needs to undo that.
func (n *Node) logMovedPeriods(moved []budget.MovedPeriod) {
	for _, p := range moved {
		n.log.Warn("the migration has moved the end of a used period to the customer's billing date; to move it back, "+
			"run quoratectl customers set with the account's keys, --budget, and its old end as --anchor",
			slog.String("account", billing.Escaped(string(p.Key))),
			slog.String("old_end", time.UnixMicro(int64(p.End)).UTC().Format(time.RFC3339)),
			slog.String("billing_date", p.Anchor.String()))
	}
}

// migrationTarget returns the version to which older data goes. There is no way back from a migration, so that is the
// newest one, unless a setting holds it, or a member of the previous release could not follow.
func (n *Node) migrationTarget() quota.ClusterVersion {
	to := n.cfg.highestVersion()
	for _, protocol := range n.raft.Protocols() {
		to = min(to, quota.ClusterVersion(protocol))
	}
	return max(to, quota.OldestVersion)
}

// awaitRegions waits until no region has an obstacle, and all have adopted a configuration. Meanwhile it publishes and
// logs the obstacles, wrapped in waiting. It returns false if the term ends first.
func (t *term) awaitRegions(ctx context.Context, config uint64, waiting error, publish func(reason error)) bool {
	n := t.node
	var logged string
	var reminder *rate.Sometimes
	for ctx.Err() == nil && n.raft.Leads(t.number) {
		var obstacles []string
		t.with(func(now quota.Micros, l *ledger.Ledger) {
			v := rpc.View{Ledger: l, Now: now, Timing: n.cfg.Timing}
			obstacles = n.rpc.Admin.MigrationObstacles(v, n.cfg.highestVersion(), config)
		})
		if len(obstacles) == 0 {
			return true
		}
		reason := fmt.Errorf("%w: %s", waiting, strings.Join(obstacles, "; "))
		publish(reason)
		if reason.Error() != logged {
			logged = reason.Error()
			reminder = &rate.Sometimes{Interval: 10 * time.Second}
		}
		reminder.Do(func() { n.log.Warn(logged) })
		pause(ctx, migrationPoll)
	}
	return false
}

// carryOver is the wait for the regions to move their usage from buckets to budgets.
type carryOver struct {
	// config is the first configuration with budgets.
	config uint64
	// reason wraps rpc.ErrCarryingOver, and names the regions.
	reason error
}

// holdRules makes edits of the rules wait, if the defaults would take away buckets that may still hold usage. The edit
// that writes the defaults ends that for all later terms. The term must not be in use yet.
func (t *term) holdRules() {
	var history []ledger.Edit
	var current ledger.Config
	t.node.fsm.View(func(l *ledger.Ledger) {
		history = l.History()
		current = *l.Current()
	})
	i := slices.IndexFunc(history, func(e ledger.Edit) bool { return e.Upgraded().Reaches(quota.BudgetVersion) })
	if i < 0 || !lacksDefaults(history) {
		return
	}
	_, sources, err := rules.WithDefaults(current.Rules(), current.Sources)
	if err == nil && !slices.Equal(sources, current.Sources) {
		t.carryOver.Store(&carryOver{config: history[i].Config, reason: rpc.ErrCarryingOver})
	}
}

// awaitCarryOver ends the wait that holdRules has begun, when all regions are done.
func (t *term) awaitCarryOver(ctx context.Context) {
	pending := t.carryOver.Load()
	if pending == nil {
		return
	}
	publish := func(reason error) { t.carryOver.Store(&carryOver{config: pending.config, reason: reason}) }
	if t.awaitRegions(ctx, pending.config, rpc.ErrCarryingOver, publish) {
		t.carryOver.Store(nil)
	}
}

// whyRulesWait returns why the rules cannot be edited yet, or nil.
func (t *term) whyRulesWait() error {
	if pending := t.carryOver.Load(); pending != nil {
		return pending.reason
	}
	return nil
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
