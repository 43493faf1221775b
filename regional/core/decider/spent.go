package decider

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// This file decides what a denial does with a cost. For each limit, the first row that applies holds:
//
//	the mode CheckOnly                takes nothing
//	the mode ConsumeOnly              is spent
//	costs: before, or settle: false   takes nothing
//	costs: after                      is spent if above one hit, unless the request reserves or waits
//	a meter or a shadow budget        is spent if that holds for another limit of the request, and else takes nothing
//	the envoyproxy dialect            counts unbilled if above one hit
//	otherwise                         takes nothing

// onDenial says what a limit does with the cost of a request that is denied.
type onDenial uint8

const (
	takesNothing onDenial = iota
	// countsUnbilled is charged to a rate limit, as in envoyproxy/ratelimit. A budget forfeits it: see forfeitOf.
	countsUnbilled
	// isSpent is for work that is already done, and so is charged and billed.
	isSpent
)

// countsUnbilled reports whether the dialect counts the denied cost of a question that is not spent. A caller who
// reserves or waits will ask again, and must not use up a budget with that.
func (m *matcher) countsUnbilled(c *claim, q *question) bool {
	if !q.limit.CountsDenied || c.cost <= quota.Token || c.isCheck || c.meter {
		return false
	}
	return !q.budget || !m.req.Reserves && !m.req.Waits
}

// chargesDenied reports whether a limit is charged the whole cost although the request is denied.
func (q *question) chargesDenied() bool {
	return q.onDenial == isSpent || q.onDenial == countsUnbilled && !q.budget
}

// markDeclaredCosts marks the costs that are spent according to `costs: after`, or to the request's mode. If the
// request has no other costs, it sets plan.reportsOnly.
func (m *matcher) markDeclaredCosts() {
	if m.req.Mode != enforce.CheckAndConsume {
		m.markConsumed()
		return
	}
	if m.req.Settle || m.req.Reserves || m.req.Waits || !m.declaresSpentCost() {
		return
	}
	m.reportsOnly = true
	for c, q := range m.all() {
		if c.cost > quota.Token && (q.limit.CostsAfter() || followsRequest(c, q)) {
			q.onDenial = isSpent
		} else if c.cost != 0 {
			m.reportsOnly = false
		}
	}
}

// markConsumed is markDeclaredCosts for a request whose mode says whether its costs are spent. A cost of 0 counts as
// spent too, because a probe could deny the store call for the others.
func (m *matcher) markConsumed() {
	m.reportsOnly = m.req.Mode == enforce.ConsumeOnly
	for c, q := range m.all() {
		if m.reportsOnly && c.cost >= 0 {
			q.onDenial = isSpent
		}
	}
}

// declaresSpentCost reports whether a limit with `costs: after` gets more than one hit.
func (p *plan) declaresSpentCost() bool {
	for c, q := range p.all() {
		if c.cost > quota.Token && q.limit.CostsAfter() {
			return true
		}
	}
	return false
}

// followsRequest reports whether a limit is a meter or a shadow budget. Neither denies, so its cost is spent if the
// cost of the request's other limits is.
func followsRequest(c *claim, q *question) bool {
	return (c.meter || c.rule.Shadow && q.budget) && !q.limit.AsksFirst
}

// skipsCheck reports whether the first store call charges a cost even if the limit has too little left. That saves a
// second call, but is right only if all costs of the request are spent: a denial must leave other costs uncharged.
func (p *plan) skipsCheck(q *question) bool { return q.onDenial == isSpent && p.reportsOnly }

// denyOverdrawn marks a limit as exceeded if a cost has skipped its check, and was more than the limit had left. The
// cost stays charged: 500 with 300 left is denied, and leaves a debt of 200.
func (t *task) denyOverdrawn() {
	for i := range t.items {
		it := &t.items[i]
		if it.onDenial == isSpent && !it.limit.Settle && it.count.charged && it.ask.Settle && t.exceededLimit(it) {
			it.state, it.v.Retry = overdrawn, 1
			if wait, ok := it.v.Capacity.TimeTo(it.v.Level, 1); ok {
				it.v.Retry = max(1, wait)
			}
		}
	}
}

// exceededLimit reports whether an unchecked cost was more than its limit had left. A rate limit goes by the region's
// bucket, as a check would. Under ConsumeOnly it goes by the whole limit, because nothing waits for the answer.
func (t *task) exceededLimit(it *item) bool {
	left := it.v.Level
	if it.budget || t.req.Mode == enforce.ConsumeOnly {
		left = it.leftOfLimit()
	}
	return left < 0 || it.v.Uncharged > 0 || it.isZeroRate()
}

// isZeroRate reports whether an item is a rate limit of 0, which denies even a cost of 0.
func (it *item) isZeroRate() bool { return !it.budget && it.limit.Burst <= 0 }

// Under `costs: after`, a gateway reports the cost of a call that it has already served. Such a late cost must not be
// dropped like a check when the gateway hangs up, or when the customer has earned a ban meanwhile. An operator's block
// does drop it, because the key may be stolen.

// HasLateCost reports whether a request has a cost that `costs: after` or its mode declares as spent. Decide charges
// that even if its context has ended. HasLateCost charges nothing, and is for quorate's own use.
func (e *Enforcer) HasLateCost(now time.Duration, req enforce.Request) bool {
	s, err := e.rules(&req)
	if err != nil || req.Mode != enforce.ConsumeOnly && !exceedsOneHit(&req) {
		return false
	}
	t := e.newTask(now, s, &req)
	defer e.tasks.Put(t)
	makePlan(e, s, now, &t.req, &t.plan)
	return t.plan.hasLateCost()
}

// exceedsOneHit reports whether some descriptor costs more than one hit. Most checks do not, and so need no plan.
func exceedsOneHit(r *enforce.Request) bool {
	for i := range r.Descriptors {
		if cost(r, i) > quota.Token {
			return true
		}
	}
	return false
}

func (p *plan) hasLateCost() bool {
	return slices.ContainsFunc(p.questions, func(q question) bool { return q.onDenial == isSpent })
}

// detach returns the context for the stages of a task. If it has only late costs, the store's timeout replaces the
// caller's. A request with other costs too needs its answer in time; if its caller hangs up, the fallback charges it.
func (t *task) detach(ctx context.Context) context.Context {
	if t.plan.reportsOnly {
		return context.WithoutCancel(ctx)
	}
	return ctx
}

// chargeDespiteBan charges the late costs of a blocked request, if only bans deny it. The answer stays a denial.
func (e *Enforcer) chargeDespiteBan(ctx context.Context, now time.Duration, s *snapshot, req *enforce.Request) {
	if !e.HasLateCost(now, *req) || isBlockedByOperator(e, s, req) {
		return
	}
	var discarded enforce.Decision
	if denyUnmatched(e, s, req, &discarded) {
		return
	}
	t := e.newTask(now, s, req)
	t.banned = true
	_, _ = t.run(ctx, stageMatch, &discarded) // it neither waits nor is cancelled
}

// keepOnlyLateCosts turns a plan into one that charges its late costs without a check, and nothing else.
func (p *plan) keepOnlyLateCosts() {
	p.reportsOnly = true
	for i := range p.questions {
		q := &p.questions[i]
		*q = q.owing(true)
		if q.onDenial != isSpent {
			q.ask.Cost = 0
		}
	}
}
