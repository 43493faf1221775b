package coordinator

import (
	"context"
	"log/slog"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/audit"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// defaultsMessage is the history's message for the edit that gives stored rules the defaults. It is stored, and tells
// later leaders that the edit was made.
const defaultsMessage = "the defaults of cluster version 15"

// upgradeRules gives the rules from before quota.DefaultsVersion the defaults of that version. It is an ordinary edit,
// so budgets keep their usage, and a rollback undoes it.
func (n *Node) upgradeRules(ctx context.Context, t *term) {
	t.awaitCarryOver(ctx)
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

func (n *Node) rulesLackDefaults() (lack bool) {
	n.fsm.View(func(l *ledger.Ledger) { lack = lacksDefaults(l.History()) })
	return lack
}

// lacksDefaults reports whether a history has the upgrade to quota.DefaultsVersion, and not the edit after it.
func lacksDefaults(history []ledger.Edit) bool {
	isUpgrade := func(e ledger.Edit) bool { return e.Upgraded().Reaches(quota.DefaultsVersion) }
	isDefaults := func(e ledger.Edit) bool { return e.Rules > 0 && e.Origin.Message == defaultsMessage }
	return slices.ContainsFunc(history, isUpgrade) && !slices.ContainsFunc(history, isDefaults)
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
