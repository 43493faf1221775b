package decider

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider/internal/denied"
	"github.com/quorate/quorate/regional/enforce"
)

// A gateway may send a probe before each call and the cost afterwards, although its rules lack `costs: after`. A limit
// with 300 left would then pass every probe, deny every cost of 700, and never stop the client. So on Envoy's protocol,
// an agent that has denied a key's cost also denies that key's probes, and has the region's other agents do so:
//
//	a rate limit   until it would have refilled the denied costs, and for one period at most
//	a budget       until the cost fits, another is admitted, or the period ends
//
// That takes nothing from the limit, and concerns no other key, and no request that has a cost.

// applyDeniedCosts makes each probe of the plan wait for the cost that its key was denied, if there is one. Only the
// store knows whether that fits a budget by now, so the probe of a budget needs the headroom of that cost.
func (t *task) applyDeniedCosts(ctx context.Context) {
	for c, q := range t.plan.all() {
		if c.stated != statesProbe || c.cost != 0 || c.early != "" || c.meter || c.rule.Shadow || q.limit.AsksFirst {
			continue
		}
		var left time.Duration
		q.deniedCost, left = t.e.deniedProbes.Find(ctx, t.deniedCosts(), t.now, q.ask.Key)
		if left > 0 && !q.budget {
			c.early = enforce.GlobalExhausted
			c.earlyBy = q.limit
			c.earlyRetry = left
		}
	}
}

// deniedCosts returns the store's copies of denied costs, or nil while it is unavailable.
func (t *task) deniedCosts() enforce.DeniedCosts {
	if t.degraded || t.err != nil || t.e.outage.Down() {
		return nil
	}
	return t.e.cfg.DeniedCosts
}

// noteProbes updates the denied costs from a request that is answered.
func (t *task) noteProbes(ctx context.Context) {
	probes := &t.e.deniedProbes
	for _, it := range t.enforced.items {
		switch {
		case it.budget && it.count.charged && (it.deniedCost > 0 || it.ask.Cost > 0 && probes.Has(t.now, it.ask.Key)):
			probes.Forget(context.WithoutCancel(ctx), t.deniedCosts(), t.now, it.ask.Key)
		case !it.denies() || t.inShadow:
		case it.isForfeited: // the budget counts that cost, so it need not fit a second time
		case it.deniedCost > 0 && !it.limit.CostsAfter():
			t.e.cfg.UndeclaredCost(it.count.rule)
		case it.count.stated == statesCost && it.ask.Cost > 0 && it.onDenial != isSpent && !it.limit.AsksFirst:
			probes.Add(context.WithoutCancel(ctx), t.deniedCosts(), t.now, it.ask.Key, it.denial())
		}
	}
}

// denies reports whether an item is over, or has denied its request without a store call.
func (it *item) denies() bool { return it.over() || it.count.earlyBy == it.planned.limit }

func (it *item) denial() denied.Denial {
	d := denied.Denial{Cost: it.need(), Refill: it.restOfPeriod(), MaxWait: it.restOfPeriod()}
	if it.budget {
		return d
	}
	if refill, ok := (quota.Capacity{Rate: it.limit.Rate, Burst: quota.MaxTokens}).TimeTo(0, it.ask.Cost); ok {
		d.Refill = refill.Duration()
	}
	if isWindow(it.limit) && it.over() { // it frees nothing at a steady rate
		d.MinWait = it.status().Retry
	}
	return d
}

// prepaidPeriod stands in for the period of a prepaid budget, which has none.
const prepaidPeriod = 31 * 24 * time.Hour

// restOfPeriod returns the time until the end of a limit's fixed window, or else the length of its period.
func (q *question) restOfPeriod() time.Duration {
	switch {
	case q.limit.Prepaid():
		return prepaidPeriod
	case !q.window.IsZero():
		return q.left.Duration()
	}
	return q.limit.Rate.Per.Duration()
}
