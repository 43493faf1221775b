package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// A meter with `counts: final` never holds an estimate, so no lost refund can leave it too high. For a call that
// reserves 4,000 and costs 100:
//
//	               reservation   settlement
//	token bucket   +4,000        -3,900
//	final meter    nothing       +100
//
// Account.Final records which meters have left the estimate out. So the settlement adds the right amount even if
// `counts` is added or removed in between.

// meterCost returns what descriptor i adds to a meter by the current rules.
func meterCost(req *enforce.Request, i int, meter *rules.Limit) quota.Tokens {
	switch {
	case meter.CountsFinal() && req.Reserves:
		return min(0, cost(req, i))
	case meter.CountsFinal() && req.AfterReserve:
		return actualCost(req, i)
	}
	return cost(req, i)
}

// actualCost returns the whole cost of descriptor i of a settlement.
func actualCost(req *enforce.Request, i int) quota.Tokens {
	return max(0, min(quota.Whole(req.Descriptors[i].Estimate)+cost(req, i), quota.MaxTokens))
}

// settledCost returns what a settlement adds to an account of its reservation.
func settledCost(req *enforce.Request, a enforce.Account) quota.Tokens {
	hits := cost(req, a.Descriptor)
	if a.Final {
		hits = actualCost(req, a.Descriptor)
	}
	return hits / quota.Tokens(max(1, a.Hits))
}

// leaveFinalCostsToReporter keeps the final costs in abandoned calls from being charged again: see usage.FinalCost.
// A settlement by descriptors keeps its accounts from then on, because newer rules may give the same cost another key.
func (t *task) leaveFinalCostsToReporter(abandoned []allowance.Stray) {
	for _, call := range abandoned {
		for _, a := range call.Checks {
			if a.Purpose == usage.FinalCost {
				t.leftToReporter = append(t.leftToReporter, a.Key)
			}
		}
	}
	if len(t.leftToReporter) > 0 && t.req.Accounts == nil {
		t.req.Accounts = t.accountsByRules()
	}
	t.skipLeftToReporter()
}

// skipLeftToReporter zeroes the costs that the reporter completes.
func (t *task) skipLeftToReporter() {
	for _, it := range t.meters {
		if it.ask.Cost > 0 && slices.Contains(t.leftToReporter, it.ask.Key) {
			it.ask.Cost = 0
			it.purpose = usage.Settlement
		}
	}
}
