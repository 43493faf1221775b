package memory

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
)

// Budgets returns the region's lines, which count limits of a day or more. They are for quorate's own use.
func (s *Store) Budgets() usage.Store { return budgets{s} }

type budgets struct{ s *Store }

// do runs one atomic step on the lines.
func (b budgets) do(ctx context.Context, step func(ls *allowance.Lines, now quota.Micros)) error {
	return b.s.do(ctx, func(_ *bucket.Store, now quota.Micros) error { step(&b.s.lines, now); return nil })
}

func (b budgets) Take(ctx context.Context, asks []usage.Check) (verdicts []usage.Verdict, err error) {
	err = b.do(ctx, func(ls *allowance.Lines, now quota.Micros) { verdicts = ls.Take(now, asks) })
	return verdicts, err
}

func (b budgets) Seal(
	ctx context.Context, lines, force usage.Set, id uint64,
) (batches []usage.Batch, reached usage.Set, err error) {
	err = b.do(ctx, func(ls *allowance.Lines, _ quota.Micros) { batches, reached = ls.Seal(lines, force, id), lines })
	return batches, reached, err
}

func (b budgets) Apply(ctx context.Context, answers []usage.Answer) error {
	return b.do(ctx, func(ls *allowance.Lines, now quota.Micros) { ls.Apply(now, answers) })
}

func (b budgets) Flush(ctx context.Context, flushes []usage.Flush) (positions []uint64, err error) {
	err = b.do(ctx, func(ls *allowance.Lines, now quota.Micros) { positions = ls.Flush(now, flushes) })
	return positions, err
}

func (b budgets) ClaimSweep(ctx context.Context, every quota.Micros) (claim usage.SweepClaim, err error) {
	err = b.do(ctx, func(_ *allowance.Lines, now quota.Micros) { claim = b.s.sweeps.Claim(now, every) })
	return claim, err
}

func (b budgets) FinishSweep(ctx context.Context, number uint64, booked usage.Set) error {
	return b.do(ctx, func(*allowance.Lines, quota.Micros) { b.s.sweeps.Finish(number, booked) })
}
