package adminapi

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/audit"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// SourcedRules is this node's directory or its xDS servers. It must be safe for concurrent use.
type SourcedRules interface {
	// Documents returns what the source has now, as it would be stored. ok is false while that is invalid or unknown.
	Documents() (all []quota.Source, ok bool)
	// Accepted says that these documents are now in effect.
	Accepted()
	// Warnings returns those about a version of the rules, if it is the latest that was loaded from the source.
	Warnings(rulesVersion uint64) []string
}

// CheckStranding returns billing.ErrStrands if an edit from a directory or xDS would strand accounts, and must wait for
// AcceptRules. It must be called on the leader.
func (s *Service) CheckStranding(ctx context.Context, set *rules.Set) error {
	var old ledger.Config
	var next *rules.Set
	err := s.node.Read(ctx, func(v rpc.View) {
		old = *v.Ledger.Current()
		next = v.Ledger.RulesAfter(set)
	})
	if err != nil {
		return err
	}
	effect, err := s.billing.EffectOf(ctx, &old, next)
	if err != nil {
		return err
	}
	return effect.Hold()
}

type heldRulesService struct {
	quoratev1.UnimplementedHeldRulesServer
	*Service
}

// AcceptRules implements quoratev1.HeldRulesServer. It needs no record of the hold, so a new leader can accept what an
// earlier one has held.
func (h heldRulesService) AcceptRules(
	ctx context.Context, req *quoratev1.AcceptRulesRequest,
) (*quoratev1.AcceptRulesResponse, error) {
	if req.GetDryRun() {
		p, err := h.planHeld(ctx, req.GetIfVersion())
		return acceptedOf(p), err
	}
	p, change, err := h.accept(ctx, req)
	h.LogCall(ctx, "rules: "+change, versionOf(true, "rules", p.resp.GetRulesVersion()), err)
	return acceptedOf(p), err
}

func acceptedOf(p plannedEdit) *quoratev1.AcceptRulesResponse {
	return &quoratev1.AcceptRulesResponse{Sources: protoconv.FromSources(p.sources), Effect: p.resp}
}

// planHeld returns the held edit and its effect.
func (h heldRulesService) planHeld(ctx context.Context, version uint64) (p plannedEdit, err error) {
	admin := adminService{Service: h.Service}
	if err := admin.read(ctx, func(rpc.View) {}); err != nil { // only the leader's source counts
		return p, err
	}
	if h.cfg.SourcedRules == nil {
		return p, rpc.ToStatus(h.node, fmt.Errorf("%w, because the rules come from no directory or xDS server; "+
			"use `quoratectl rules apply --strand-accounts`", rpc.ErrNotHeld))
	}
	sources, ok := h.cfg.SourcedRules.Documents()
	if !ok {
		return p, rpc.ToStatus(h.node, fmt.Errorf("%w, because the leader cannot load the rules from %s; its log says why",
			rpc.ErrNotHeld, h.cfg.Rules))
	}
	set, err := rules.Accepted(sources)
	if err != nil {
		return p, rpc.ToStatus(h.node, err)
	}
	p.rulesEdit = rulesEdit{sources: sources, set: set, ifVersion: &version, mayStrand: true}
	p.resp, p.old, err = admin.compare(ctx, p.rulesEdit)
	if err == nil && p.resp.GetStranded() == nil {
		err = rpc.ToStatus(h.node,
			fmt.Errorf("%w: the leader's rules from %s strand no account", rpc.ErrNotHeld, h.cfg.Rules))
	}
	return p, err
}

// accept commits the held edit, and says for the log what it changes.
func (h heldRulesService) accept(
	ctx context.Context, req *quoratev1.AcceptRulesRequest,
) (p plannedEdit, change string, err error) {
	change = "accept"
	done, err := h.node.Turn(ctx)
	defer done()
	if err != nil {
		return p, change, rpc.ToStatus(h.node, err)
	}
	p, err = h.planHeld(ctx, req.GetIfVersion())
	if err != nil {
		return p, change, err
	}
	changes := rules.Diff(p.old.Rules(), p.set)
	change = "accept from " + h.cfg.Rules + ": " + audit.RuleEdit(p.old.Rules(), p.set, changes)
	origin, err := adminService{Service: h.Service}.origin(ctx, rules.Summary(changes), req.GetMessage())
	if err != nil {
		return p, change, rpc.ToStatus(h.node, err)
	}
	op := ledger.SetRules{Sources: p.sources, IfVersion: &p.old.RulesVersion, Origin: origin}
	err = h.node.Edit(ctx, op, func(v rpc.View, res ledger.Result) {
		p.resp.RulesVersion = res.Rules
		p.resp.ConfigVersion = res.Config
		p.resp.Outstanding = outstanding(v)
	})
	if err == nil {
		h.cfg.SourcedRules.Accepted()
	}
	return p, change, rpc.ToStatus(h.node, err)
}
