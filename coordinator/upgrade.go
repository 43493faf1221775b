package coordinator

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// upgradeDelay is how long operators can still go back to the previous release after a rolling upgrade.
	upgradeDelay = 24 * time.Hour
	// upgradePoll is how often the leader looks which releases the coordinators and agents run.
	upgradePoll = 10 * time.Second
)

// heldVersion returns the version at which Config.ClusterVersion holds the cluster, or 0.
func (c Config) heldVersion() quota.ClusterVersion {
	if c.ClusterVersion < quota.OldestVersion {
		return 0
	}
	return c.ClusterVersion
}

// highestVersion returns the version that the cluster reaches without a command.
func (c Config) highestVersion() quota.ClusterVersion {
	return cmp.Or(c.heldVersion(), quota.NewestVersion)
}

func (n *Node) warnOfIgnoredVersion() {
	if n.cfg.ClusterVersion != n.cfg.heldVersion() {
		n.log.Warn("the setting cluster_version is ignored, because this release cannot run at that version; remove it",
			slog.Any("cluster_version", n.cfg.ClusterVersion), slog.Any("oldest", quota.OldestVersion))
	}
}

// upgradeTimer measures for how long all processes have supported a version. A process that is only unavailable, as in
// a restart, delays the upgrade while it is missing. One of an older release restarts the timer, and so does a new
// leader, which cannot know what the previous one has seen.
type upgradeTimer struct {
	// since is zero until a check has found no obstacle, and again after one has found an old process.
	since time.Time
}

// observe takes the result of a check, and reports whether the upgrade is due.
func (u *upgradeTimer) observe(now time.Time, support adminapi.Support, delay time.Duration) bool {
	if support == adminapi.Unsupported {
		u.since = time.Time{}
	}
	if support != adminapi.Supported {
		return false
	}
	if u.since.IsZero() {
		u.since = now
	}
	return now.Sub(u.since) >= delay
}

// upgradeWhenDue raises the cluster version once all processes have supported it for upgradeDelay. It returns when
// there is nothing to raise, or ctx ends.
func (n *Node) upgradeWhenDue(ctx context.Context) {
	to := n.cfg.highestVersion()
	delay := cmp.Or(n.cfg.upgradeDelay, upgradeDelay)
	var timer upgradeTimer
	for ctx.Err() == nil {
		from := versions{n}.Cluster()
		if from >= to {
			return
		}
		support := n.rpc.Admin.SupportFor(ctx, to)
		now := time.Now()
		if timer.observe(now, support, delay) {
			n.upgrade(ctx, from, to)
		} else if timer.since.Equal(now) {
			n.log.Info("all coordinators and agents support a newer cluster version, which the leader will set; "+
				"the setting cluster_version holds the present one, and `quoratectl cluster upgrade` raises it now",
				slog.Any("from", from), slog.Any("to", to), slog.Duration("in", delay))
		}
		pause(ctx, upgradePoll)
	}
}

// upgrade makes one attempt, and logs its outcome.
func (n *Node) upgrade(ctx context.Context, from, to quota.ClusterVersion) {
	op := n.cfg.upgradeOp(from, to, "all coordinators and agents support it")
	errs, err := n.backend().Propose(ctx, op)
	if err == nil {
		err = errs[0]
	}
	n.rpc.Admin.LogChange(op.Origin.Who, op.Origin.Change, "done", err)
}

// upgradeOp returns an upgrade that the node makes by itself, with the reason for the history.
func (c Config) upgradeOp(from, to quota.ClusterVersion, reason string) ledger.Upgrade {
	change := ledger.Versions{From: from, To: to}.String()
	return ledger.Upgrade{Version: to, Origin: c.origin(reason, change)}
}
