package adminapi

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type erasuresService struct {
	quoratev1.UnimplementedErasuresServer
	*Service
}

// EraseCustomer implements quoratev1.ErasuresServer. An erasure takes several Raft log entries. If it fails partway,
// repeating the request completes it.
func (s erasuresService) EraseCustomer(
	ctx context.Context, req *quoratev1.EraseCustomerRequest,
) (*quoratev1.EraseCustomerResponse, error) {
	e, err := billing.NewErasure(req)
	if err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	err = s.find(ctx, e, req.GetDryRun())
	if err == nil && !req.GetDryRun() {
		err = s.erase(ctx, e)
		if errors.Is(err, rpc.ErrNotLeader) { // a redirect would imply that nothing was changed
			err = fmt.Errorf("the leader changed during the erasure: %w", rpc.ErrUnknown)
		}
	}
	resp := e.Answer()
	err = rpc.ToStatus(s.node, err)
	if !req.GetDryRun() {
		s.LogCall(ctx, e.Logged(), erased(resp), err)
	}
	if err != nil {
		return nil, err
	}
	err = s.node.Read(ctx, func(v rpc.View) { resp.PendingRegions = v.Ledger.Books().Erasing() })
	if err != nil && !req.GetDryRun() {
		resp.Warnings = append(resp.Warnings,
			"the erasure succeeded, but the leader has changed since; a dry run shows which regions have yet to confirm it")
		err = nil
	}
	return resp, rpc.ToStatus(s.node, err)
}

// find collects the data to erase, after committing the regions' outstanding usage.
func (s erasuresService) find(ctx context.Context, e *billing.Erasure, dryRun bool) error {
	prepare := func(v rpc.View) { e.SpellAs(v.Ledger.Current().Rules()) }
	if err := s.node.Read(ctx, prepare); err != nil {
		return err
	}
	if !dryRun { // pardon before reading the blocks, or a ban for earlier requests could survive the erasure
		s.offenders.Pardon(e.Selector.Includes)
	}
	if err := s.flush(ctx, usage.All); err != nil {
		return err
	}
	leader := billingLeader{s.Service}
	for shard := range usage.Shards {
		if err := leader.Peek(func(v billing.View) { e.FindAccounts(v.Ledger.Books(), shard) }); err != nil {
			return err
		}
	}
	var config ledger.Config
	var blocks ledger.Blocks
	var events budget.Queue
	err := s.node.Read(ctx, func(v rpc.View) {
		config = *v.Ledger.Current()
		blocks = v.Ledger.Blocks()
		events = v.Ledger.Books().Events()
	})
	if err != nil {
		return err
	}
	return e.FindRest(config, blocks, events)
}

// erase removes limits first, because a key with a limit always has an account. Blocks go last, so that a blocked
// customer stays blocked if it fails.
func (s erasuresService) erase(ctx context.Context, e *billing.Erasure) error {
	if err := s.removeLimits(ctx, e.Limits); err != nil {
		return err
	}
	now, err := s.cfg.Clock.Now(ctx)
	if err != nil {
		return err
	}
	for _, post := range e.Commands() {
		post.Erase.At = now
		forget := func(v rpc.View, _ ledger.Result) { v.Activity.Forget(e.Selector.Includes) }
		if err := s.node.Edit(ctx, ledger.Post{Command: post}, forget); err != nil {
			return err
		}
	}
	if len(e.Blocks) > 0 {
		err := s.node.Edit(ctx, ledger.SetBlocks{Remove: e.Blocks, Now: now}, func(rpc.View, ledger.Result) {})
		s.feed.Announce() // even after an error, because the edit may have been committed
		if err != nil {
			return err
		}
	}
	_ = s.flush(ctx, usage.All) // the response lists the regions that this did not reach
	return nil
}

func (s erasuresService) removeLimits(ctx context.Context, limits []ledger.KeyLimit) error {
	if len(limits) == 0 {
		return nil
	}
	done, err := s.node.Turn(ctx)
	defer done()
	if err != nil {
		return err
	}
	return s.node.Edit(ctx, ledger.SetLimits{Remove: limits}, func(rpc.View, ledger.Result) {})
}
