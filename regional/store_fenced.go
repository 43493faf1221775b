package regional

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/enforce"
)

// fencedStore fails like an unreachable store while its fence is closed, in all calls that count usage or end an
// outage.
type fencedStore struct {
	Store
	fence *agentloop.Fence
}

// State still reads the store, to find out when the fence may open.
func (s *fencedStore) State(ctx context.Context) (bucket.State, error) {
	state, err := s.Store.State(ctx)
	if err != nil {
		return state, err
	}
	s.fence.Saw(&state)
	return state, s.fence.Err()
}

func (s *fencedStore) Probe(ctx context.Context) (bucket.State, error) {
	if err := s.fence.Err(); err != nil {
		return bucket.State{}, err
	}
	return s.Store.Probe(ctx)
}

func (s *fencedStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if err := s.fence.Err(); err != nil {
		return enforce.TakeResult{}, err
	}
	return s.Store.Take(ctx, t)
}

func (s *fencedStore) Charge(ctx context.Context, incarnation string, charges []bucket.Charge) error {
	if err := s.fence.Err(); err != nil {
		return err
	}
	return s.Store.Charge(ctx, incarnation, charges)
}

func (s *fencedStore) Mark(ctx context.Context, marks []enforce.Mark) (first []string, err error) {
	if err := s.fence.Err(); err != nil {
		return nil, err
	}
	return s.Store.Mark(ctx, marks)
}

func (s *fencedStore) Budgets() usage.Store { return &fencedBudgets{s.Store.Budgets(), s.fence} }

// fencedBudgets is fencedStore for budgets.
type fencedBudgets struct {
	usage.Store
	fence *agentloop.Fence
}

func (s *fencedBudgets) Take(ctx context.Context, asks []usage.Check) ([]usage.Verdict, error) {
	if err := s.fence.Err(); err != nil {
		return nil, err
	}
	return s.Store.Take(ctx, asks)
}

func (s *fencedBudgets) Seal(
	ctx context.Context, lines, force usage.Set, id uint64,
) (batches []usage.Batch, reached usage.Set, err error) {
	if err := s.fence.Err(); err != nil {
		return nil, 0, err
	}
	return s.Store.Seal(ctx, lines, force, id)
}

func (s *fencedBudgets) Flush(ctx context.Context, flushes []usage.Flush) (positions []uint64, err error) {
	if err := s.fence.Err(); err != nil {
		return nil, err
	}
	return s.Store.Flush(ctx, flushes)
}

func (s *fencedBudgets) ClaimSweep(ctx context.Context, every quota.Micros) (usage.SweepClaim, error) {
	if err := s.fence.Err(); err != nil {
		return usage.SweepClaim{}, err
	}
	return s.Store.ClaimSweep(ctx, every)
}
