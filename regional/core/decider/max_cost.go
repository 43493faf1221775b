package decider

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// Descriptors that count against one budget or meter are charged as one amount, so their sum is bounded like a single
// cost. Those of different keys are not: an organization and its team can each be charged 5 billion. A rate limit bills
// nothing, and just denies such a sum.

// largestAmount returns the most hits that a descriptor charges, holds or releases. In a settlement, that is its
// estimate or its actual cost.
func largestAmount(req *enforce.Request, d *enforce.Descriptor) uint64 {
	hits := uint64(max(1, req.Hits))
	if d.Hits != nil {
		hits = *d.Hits
	}
	if larger := max(hits, d.Estimate); d.Refund || larger > enforce.MaxCost {
		return larger
	}
	return d.Estimate + hits
}

// checkSums returns enforce.ErrCost if the descriptors of one key add up to more than enforce.MaxCost.
func (e *Enforcer) checkSums(s *snapshot, req *enforce.Request) error {
	sums := map[quota.Key]uint64{}
	for i := range req.Descriptors {
		amount := largestAmount(req, &req.Descriptors[i])
		for k := range e.keysOf(s, req, i) {
			sums[k] += amount
			if sums[k] > enforce.MaxCost {
				return fmt.Errorf("%w, but descriptor %d and earlier ones of the same budget add up to %d; "+
					"send them in separate requests", enforce.ErrCost, i+1, sums[k])
			}
		}
	}
	return nil
}

// keysOf returns the budgets that a descriptor counts against: by the rules, and by the reservation that it settles.
func (e *Enforcer) keysOf(s *snapshot, req *enforce.Request, descriptor int) map[quota.Key]bool {
	alone := enforce.Request{
		Domain: req.Domain, AnyOrder: req.AnyOrder, Descriptors: req.Descriptors[descriptor : descriptor+1],
	}
	var p plan
	makePlan(e, s, 0, &alone, &p)
	keys := map[quota.Key]bool{}
	for i := range p.questions {
		if q := &p.questions[i]; q.budget {
			keys[q.ask.Key] = true
		}
	}
	for _, a := range req.Accounts {
		if a.Descriptor == descriptor {
			keys[a.Key] = true
		}
	}
	return keys
}
