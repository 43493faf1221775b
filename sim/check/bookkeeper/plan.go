package bookkeeper

import "slices"

// Plan is one of the plans that share a counter.
type Plan struct {
	Name          string
	Limit         int64
	ServesOverage bool
}

// call is a time at which the customer had a plan. Its cost is 0 if a command tells of that.
type call struct {
	plan          Plan
	cost          int64
	isInFirstHour bool
}

// calls are those of one period, in true order.
type calls []*call

// costOf returns what some calls have cost, but no more than the period has charged after its refunds.
func (all calls) costOf(charged int64, isWanted func(call) bool) (sum int64) {
	for _, c := range all {
		if isWanted(*c) {
			sum += c.cost
		}
	}
	return min(sum, charged)
}

// counting returns the plans that count, in the order in which the customer had them. last is their present plan.
func (all calls) counting(last Plan, charged int64) (plans []Plan) {
	early := all.costOf(charged, func(c call) bool { return c.isInFirstHour })
	for _, c := range all {
		if !c.isInFirstHour || c.plan.ServesOverage && early > c.plan.Limit {
			plans = append(plans, c.plan)
		}
	}
	return append(plans, last)
}

// planOfPeriod applies the rule of docs/reference/billing.md. last is the customer's plan at the period's end.
func (all calls) planOfPeriod(last Plan, charged int64) Plan {
	withOverage := all.costOf(charged, func(c call) bool { return c.plan.ServesOverage })
	counting := all.counting(last, charged)

	servesOverage := func(p Plan) bool { return p.ServesOverage }
	hasOverage := slices.ContainsFunc(counting, servesOverage)
	var largest Plan
	for i, p := range counting {
		replacesOverage := !slices.ContainsFunc(counting[i:], servesOverage) && p.Limit >= withOverage
		if (p.ServesOverage || !hasOverage || replacesOverage) && p.Limit >= largest.Limit {
			largest = p
		}
	}
	return largest
}
