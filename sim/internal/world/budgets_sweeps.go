package world

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// The log of sweeps survives the loss of the lines, as in a Redis Cluster that loses another node than the log's. That
// is the harder case, because a lost log grants the next sweep at once.

func (p linesPort) ClaimSweep(ctx context.Context, every quota.Micros) (budget.SweepClaim, error) {
	l := p.a.region.lines
	var claim budget.SweepClaim
	if _, err := p.call(ctx, longStoreTimeout, func() { claim = l.sweeps.Claim(l.time(), every) }); err != nil {
		return budget.SweepClaim{}, err
	}
	if !claim.Granted {
		l.r.w.count("sweeps left to another agent")
	}
	return claim, nil
}

func (p linesPort) FinishSweep(ctx context.Context, number uint64, booked budget.Set) error {
	l := p.a.region.lines
	_, err := p.call(ctx, longStoreTimeout, func() { l.sweeps.Finish(number, booked) })
	return err
}
