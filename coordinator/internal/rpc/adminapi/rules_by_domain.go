package adminapi

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A client sends all rule files of the cluster, even if it edits one domain. This file keeps teams apart: it rebases an
// edit onto concurrent edits of other domains, and confines a scoped caller to its own.

// plannedEdit is an edit that may be committed as long as the current rules are those in old.
type plannedEdit struct {
	rulesEdit
	old  ledger.Config
	resp *quoratev1.ApplyRulesResponse
}

// plan adapts an edit to the current rules, and computes its effect.
func (a adminService) plan(ctx context.Context, e rulesEdit) (p plannedEdit, err error) {
	for {
		p.rulesEdit, err = a.rebaseAndConfine(ctx, e)
		if err != nil {
			return p, err
		}
		p.resp, p.old, err = a.compare(ctx, p.rulesEdit)
		if status.Code(err) != codes.Aborted || e.isPinned() {
			return p, err
		}
	}
}

// isPinned reports whether every concurrent edit is a conflict.
func (e rulesEdit) isPinned() bool { return e.ifVersion != nil && !e.rebase }

// rebaseAndConfine rebases an edit, and checks the caller's scope. The result is pinned to the version that it was
// checked against.
func (a adminService) rebaseAndConfine(ctx context.Context, e rulesEdit) (rulesEdit, error) {
	id, scoped := a.callers.ScopeOf(ctx)
	if !scoped && !e.rebase {
		return e, nil
	}
	var current ledger.Config
	var history []ledger.Edit
	err := a.read(ctx, func(v rpc.View) {
		current = *v.Ledger.Current()
		history = slices.Clone(v.Ledger.History())
	})
	if err == nil && e.ifVersion != nil && *e.ifVersion != current.RulesVersion {
		e, err = e.rebasedOnto(current, history)
	}
	if err == nil && scoped {
		err = e.checkScope(id, current)
	}
	e.ifVersion = &current.RulesVersion
	return e, rpc.ToStatus(a.node, err)
}

// rebasedOnto performs a three-way merge by domain. When in doubt it reports a conflict, and the client merges again.
func (e rulesEdit) rebasedOnto(current ledger.Config, history []ledger.Edit) (rulesEdit, error) {
	conflict := e.conflictWith(current)
	base, known := sourcesAt(history, *e.ifVersion)
	if !e.rebase || !known {
		return e, conflict
	}
	ours, err := rules.ChangedDomains(base, e.sources)
	if err != nil {
		return e, conflict
	}
	theirs, err := rules.ChangedDomains(base, current.Sources)
	if err != nil || slices.ContainsFunc(ours, func(domain string) bool { return slices.Contains(theirs, domain) }) {
		return e, conflict
	}
	if len(ours) == 0 && !slices.Equal(base, e.sources) { // it changes only comments between documents
		return e, conflict
	}
	e.sources, err = rules.ReplaceDomains(current.Sources, e.sources, ours...)
	if err != nil {
		return e, conflict
	}
	e.set, _, err = rules.Input{InForce: current.Rules()}.Parse(e.sources)
	return e, err
}

func (e rulesEdit) conflictWith(current ledger.Config) error {
	return fmt.Errorf("%w: rules are at version %d, but the edit is based on %d",
		ledger.ErrVersion, current.RulesVersion, *e.ifVersion)
}

// sourcesAt returns the files of an earlier version. Version 0 is a cluster without rules.
func sourcesAt(history []ledger.Edit, version uint64) (sources []quota.Source, known bool) {
	if version == 0 {
		return nil, true
	}
	for _, edit := range history {
		if edit.Rules == version {
			return edit.Sources, !edit.Forgotten
		}
	}
	return nil, false
}

// checkScope refuses an edit that touches another domain. It compares both the documents and the parsed rules, because
// either can change without the other.
func (e rulesEdit) checkScope(id identity.ID, current ledger.Config) error {
	changed, err := rules.ChangedDomains(current.Sources, e.sources)
	if err != nil {
		return rpc.OutOfScope(id, "the files cannot be split by domain: "+err.Error())
	}
	if err := rpc.CheckDomains(id, changed...); err != nil {
		return err
	}
	for _, change := range rules.Diff(current.Rules(), e.set) {
		if !rules.IsInDomain(change.RuleID, id.Scope) {
			return rpc.OutOfScope(id, "the edit changes "+change.RuleID)
		}
	}
	for _, file := range e.sources {
		hasName := func(stored quota.Source) bool { return stored.Name == file.Name }
		if !filepath.IsLocal(file.Name) && !slices.ContainsFunc(current.Sources, hasName) {
			return rpc.OutOfScope(id, fmt.Sprintf("the file name %q would break `rules get --dir` for everyone", file.Name))
		}
	}
	return nil
}

// awaitTurn waits until an edit may start. A rebasable edit gives up on a long queue well before its deadline, because
// its client can retry after a conflict, but after a timeout cannot know whether the edit was applied.
func (a adminService) awaitTurn(ctx context.Context, e rulesEdit) (done func(), err error) {
	deadline, hasDeadline := ctx.Deadline()
	if !e.rebase || !hasDeadline {
		return a.node.Turn(ctx)
	}
	const minWait = 3 * time.Second // even the first in the queue can wait two seconds for a rollout
	queueCtx, cancel := context.WithTimeout(ctx, max(time.Until(deadline)/2, minWait))
	defer cancel()
	done, err = a.node.Turn(queueCtx)
	if err != nil && queueCtx.Err() != nil && ctx.Err() == nil {
		err = status.Error(codes.Aborted, "nothing was changed because too many other edits are waiting")
	}
	return done, err
}
