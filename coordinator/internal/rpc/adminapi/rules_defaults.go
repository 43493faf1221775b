package adminapi

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// CompleteRules implements quoratev1.AdminServer.
func (a adminService) CompleteRules(
	ctx context.Context, req *quoratev1.CompleteRulesRequest,
) (*quoratev1.CompleteRulesResponse, error) {
	e, err := a.newRulesEdit(ctx, req.GetSources(), nil, false)
	if err != nil {
		return nil, err
	}
	return &quoratev1.CompleteRulesResponse{Sources: protoconv.FromSources(e.sources)}, nil
}

// defaultsFor returns the defaults for an edit of the current documents. They leave alone the domains that it does not
// change, which may be another team's, and may have been rolled back.
func (a adminService) defaultsFor(ctx context.Context, current *ledger.Config, sources []quota.Source) *rules.Defaults {
	view := func(read func(*ledger.Ledger)) error {
		ofView := func(v rpc.View) { read(v.Ledger) }
		if a.cfg.Books == nil {
			return a.node.Read(ctx, ofView)
		}
		return a.cfg.Books.Peek(ofView) // a leadership check for each shard would take seconds
	}
	defaults := &rules.Defaults{StoredInClear: func() (rules.ClearKeys, error) { return ledger.StoredInClear(view) }}
	if changed, err := rules.ChangedDomains(current.Sources, sources); err == nil {
		isChanged := func(domain string) bool { return slices.Contains(changed, domain) }
		defaults.Except = slices.DeleteFunc(current.Rules().Domains(), isChanged)
	}
	return defaults
}
