package bookkeeper

import "slices"

// Job is a call that has begun, and whose cost is not known yet.
type Job struct {
	// call is where the period has it. If its request was stale, that is before the last change of plan.
	call *call
	// isInFirstHour and follows, the call before it or nil, say when it really began.
	isInFirstHour bool
	follows       *call
	// changes is how many changes of plan the customer had made, if its request was stale, and otherwise 0.
	changes int
	// period is how many periods had closed when it began.
	period int
}

// closedPeriod is what a closed period could include, and how much of that is taken.
type closedPeriod struct{ limit, included int64 }

// outlasting is the costs of the jobs that have outlasted both their period and their plan.
type outlasting struct {
	// covered is the part that their own periods include, and rest has the other part by plan.
	covered int64
	rest    map[Plan]int64
}

// excessUnder returns the rest that a period with some plan cannot include, which is all but that of an upgrade.
// mostly is the name of the plan that has the most of it.
func (o outlasting) excessUnder(own Plan) (excess int64, mostly string) {
	var most int64
	for plan, rest := range o.rest {
		if isUpgrade := own.Limit >= plan.Limit && (own.ServesOverage || !plan.ServesOverage); isUpgrade {
			continue
		}
		excess += rest
		if rest > most || rest == most && plan.Name < mostly {
			most = rest
			mostly = plan.Name
		}
	}
	return excess, mostly
}

func (o *outlasting) add(plan Plan, covered, rest int64) {
	if o.rest == nil {
		o.rest = map[Plan]int64{}
	}
	o.covered += covered
	o.rest[plan] += rest
}

// Start records the request that begins a job.
func (c *Customer) Start(plan Plan, isInFirstHour bool) Job {
	j := Job{isInFirstHour: isInFirstHour, period: len(c.closed)}
	if len(c.calls) > 0 {
		j.follows = c.calls[len(c.calls)-1]
	}
	if c.isStale(plan) {
		j.changes = c.change.number
	}
	j.call = c.request(plan, isInFirstHour)
	return j
}

// Finish charges the cost of a job to the running period. If the job is from an earlier one, and its plan no longer
// counts, that period includes it as far as it has room.
func (c *Customer) Finish(j Job, cost int64) {
	plan := j.call.plan
	switch {
	case j.period == len(c.closed) && j.changes != 0 && j.changes != c.change.number:
		// Only the last change of plan outranks requests, so this one now counts as what it was.
		c.insert(slices.Index(c.calls, j.follows)+1, &call{plan: plan, cost: cost, isInFirstHour: j.isInFirstHour})
		c.charge(plan, cost)
	case j.period == len(c.closed):
		j.call.cost = cost
		c.charge(plan, cost)
	case slices.Contains(c.calls.counting(c.plan, c.account.Charged), plan):
		c.insert(0, &call{plan: plan, cost: cost, isInFirstHour: true})
		c.charge(plan, cost)
	default:
		own := &c.closed[j.period]
		own.limit = max(own.limit, plan.Limit)
		covered := min(cost, max(0, own.limit-own.included))
		own.included += covered
		c.outlasting.add(plan, covered, cost-covered)
		c.account.Charged += covered
		c.account.Charge(cost-covered, c.limitOf(c.plan))
	}
}
