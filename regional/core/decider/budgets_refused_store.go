package decider

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// While a region has two primaries, the leader books the usage of only one, and that of the other is lost with its
// data. So an agent whose store is refused counts meters and local-first budgets in memory, as in an outage, and
// flushes them to whichever store gets the session.
//
// Strict budgets stay in the store. An ordinary failover is refused for a moment too, and the fallback would then spend
// their allowance again. Reservations and settlements also stay, because the agent keeps copies of them.

// avoidsStore reports whether some checks must be charged in memory, although the store answers.
func (t *task) avoidsStore(checks []usage.Check) bool {
	isPlain := !t.req.Reserves && !t.req.Settle
	return isPlain && t.e.cfg.Reporter.StoreIsRefused() && slices.ContainsFunc(checks, needsNoLeader)
}

// needsNoLeader reports whether a check is a cost that the store would admit without a new allowance.
func needsNoLeader(a usage.Check) bool {
	return a.Cost > 0 && !a.CanNeverFit() && (a.Fallback.LocalFirst || a.IsMeter())
}

// probeRefusedStore stands in for callWithReporter. It charges nothing, and answers like a store that has lost its
// tables, so that retryWithFallback charges those costs in memory, and the others in the store.
func (e *Enforcer) probeRefusedStore(
	ctx context.Context, now quota.Micros, take enforce.Take,
) (enforce.TakeResult, []allowance.Outcome, error) {
	probe := take
	probe.Asks = probesOf(take.Asks)
	probe.Budgets = slices.Clone(take.Budgets)
	dropCosts(probe.Budgets)
	res, outcomes, err := e.callWithReporter(ctx, now, probe)
	if err != nil {
		return res, nil, err
	}
	judgeProbes(take.Asks, &res)
	res.Admitted = false
	for i, a := range take.Budgets {
		outcomes[i].NeedsMemory = outcomes[i].NeedsMemory || needsNoLeader(a)
	}
	return res, outcomes, nil
}
