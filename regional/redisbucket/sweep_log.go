package redisbucket

import (
	"context"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A sweep here is a periodic round that reports the usage of all of a region's lines. The sweep log
// (allowance.SweepLog) lets one agent do that for all, so that the load on Redis does not grow with the number of
// agents.
//
// It is the string <prefix>sweeps, in a Redis Cluster in partition 0. It stays valid across incarnations, and losing it
// costs only one extra sweep.

// These scripts omit the #!lua line, which some servers cannot read. That line keeps a script from running out of
// memory halfway, and these store data only in their last step.
var (
	claimSweepScript  = assemble(stripShebang, "layout sweep_log sweep_claim")
	finishSweepScript = assemble(stripShebang, "layout sweep_log sweep_finish")
)

// ClaimSweep grants the caller the next sweep, unless one began less than every ago on Redis's clock. In both cases it
// returns the state of the log.
func (b *budgetStore) ClaimSweep(ctx context.Context, every quota.Micros) (usage.SweepClaim, error) {
	reply, err := b.runOnSweepLog(ctx, claimSweepScript, int64(every))
	if err != nil {
		return usage.SweepClaim{}, err
	}
	if len(reply) != 5 {
		return usage.SweepClaim{}, misfit(claimSweepScript.name)
	}
	begun, _ := reply[1].(int64)
	age, _ := reply[2].(int64)
	finished, _ := reply[3].(int64)
	lines, _ := reply[4].(string)
	booked, err := strconv.ParseUint(lines, 10, 64)
	if err != nil {
		booked = 0
	}
	return usage.SweepClaim{
		Granted: reply[0] == int64(1), Begun: uint64(begun), Age: quota.Micros(age),
		Finished: uint64(finished), Booked: usage.Set(booked),
	}, nil
}

// FinishSweep records that a sweep has ended, and which lines it has booked.
func (b *budgetStore) FinishSweep(ctx context.Context, number uint64, booked usage.Set) error {
	_, err := b.runOnSweepLog(ctx, finishSweepScript, number, uint64(booked))
	return err
}

func (b *budgetStore) runOnSweepLog(ctx context.Context, sc *script, argv ...any) ([]any, error) {
	head := b.s.head(0)
	return b.s.runAtHome(ctx, sc, []string{head + "state", head + "sweeps"}, argv)
}
