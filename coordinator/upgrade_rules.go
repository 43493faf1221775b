package coordinator

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/audit"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// defaultsMessage is the history's message for the edit that gives stored rules the defaults. It is stored, and
	// tells later leaders that the edit was made.
	defaultsMessage = "the defaults of cluster version 15"
	// versionPoll is how often the leader looks whether the cluster version was raised.
	versionPoll = time.Second
)

// upgradeRules waits until the cluster has quota.DefaultsVersion, and then gives the rules from before it the defaults
// of that version. It is an ordinary edit, so budgets keep their usage, and a rollback undoes it.
func (n *Node) upgradeRules(ctx context.Context) {
	for ctx.Err() == nil && (versions{n}).Cluster() < quota.DefaultsVersion {
		pause(ctx, versionPoll)
	}
	n.checkRules()
	var logged string
	for ctx.Err() == nil && n.rulesLackDefaults() {
		err := n.writeDefaults(ctx)
		if err == nil {
			return
		}
		if ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			n.log.Warn("failed to give the rules the defaults of the new cluster version; retrying", slog.Any("error", err))
		}
		pause(ctx, upgradePoll)
	}
}

// rulesLackDefaults reports whether the history has the upgrade to quota.DefaultsVersion, and not the edit after it.
func (n *Node) rulesLackDefaults() bool {
	var history []ledger.Edit
	n.fsm.View(func(l *ledger.Ledger) { history = l.History() })
	isDefaults := func(e ledger.Edit) bool { return e.Rules > 0 && e.Origin.Message == defaultsMessage }
	return slices.ContainsFunc(history, reachesDefaults) && !slices.ContainsFunc(history, isDefaults)
}

// reachesDefaults reports whether an edit is an upgrade or a migration from before quota.DefaultsVersion to it.
func reachesDefaults(e ledger.Edit) bool {
	var from, to quota.ClusterVersion
	_, err := fmt.Sscanf(e.Origin.Change, "cluster version %d → %d", &from, &to)
	return err == nil && e.Rules == 0 && from < quota.DefaultsVersion && quota.DefaultsVersion <= to
}

// writeDefaults makes one attempt at the edit, unless it would change nothing.
func (n *Node) writeDefaults(ctx context.Context) error {
	done, err := n.backend().Turn(ctx)
	if err != nil {
		return err
	}
	defer done()
	var old ledger.Config
	n.fsm.View(func(l *ledger.Ledger) { old = *l.Current() })
	set, sources, err := rules.WithDefaults(old.Rules(), old.Sources)
	if err != nil || slices.Equal(sources, old.Sources) {
		return err
	}
	changes := rules.Diff(old.Rules(), set)
	o := n.cfg.origin(defaultsMessage, rules.Summary(changes))
	errs, err := n.backend().Propose(ctx, ledger.SetRules{Sources: sources, IfVersion: &old.RulesVersion, Origin: o})
	if err != nil {
		return err
	}
	if errs[0] != nil {
		return errs[0]
	}
	n.rpc.Admin.LogChange(o.Who, "rules: "+audit.RuleEdit(old.Rules(), set, changes), "applied "+defaultsMessage, nil)
	n.checkRules()
	return nil
}
