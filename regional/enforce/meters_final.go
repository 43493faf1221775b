package enforce

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A meter with `counts: final` never holds an estimate, so no lost refund can leave it too high. For a call that
// reserves 4,000 and costs 100:
//
//	               reservation   settlement
//	budget         +4,000        -3,900
//	final meter    nothing       +100
//
// Account.Final records which meters have left the estimate out. So the settlement adds the right amount even if
// `counts` is added or removed in between.

// meterCost returns what descriptor i adds to a meter by the current rules.
func meterCost(req *Request, i int, meter *rules.Limit) quota.Tokens {
	switch {
	case meter.CountsFinal() && req.Reserves:
		return min(0, cost(req, i))
	case meter.CountsFinal() && req.AfterReserve:
		return actualCost(req, i)
	}
	return cost(req, i)
}

// actualCost returns the whole cost of descriptor i of a settlement.
func actualCost(req *Request, i int) quota.Tokens {
	return max(0, min(quota.Whole(req.Descriptors[i].Estimate)+cost(req, i), quota.MaxTokens))
}

// settledCost returns what a settlement adds to an account of its reservation.
func settledCost(req *Request, a Account) quota.Tokens {
	hits := cost(req, a.Descriptor)
	if a.Final {
		hits = actualCost(req, a.Descriptor)
	}
	return hits / quota.Tokens(max(1, a.Hits))
}
