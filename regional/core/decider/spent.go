package decider

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// This file decides whether a cost is spent: whether its work is already done, so that it is charged even if its
// request is denied. For each limit, the first row that applies holds:
//
//	the mode CheckOnly                      not spent
//	the mode ConsumeOnly                    spent
//	costs: before, or settle: false         not spent
//	costs: after                            spent if above one hit, unless the request reserves or waits
//	a meter or a shadow budget              spent if that holds for another limit of the request
//	the rule gets probes (afterwards.go)    may be spent
//	the envoyproxy dialect                  may be spent if above one hit
//	otherwise                               not spent
//
// "May be spent" is a guess, and a guess is never billed. A rate limit is charged such a cost, as in
// envoyproxy/ratelimit. A budget at most loses what it has left (budgets_use_up.go), and meters,
// shadow budgets and balances are not charged.

// markDeclaredCosts sets question.after for the costs that are spent according to `costs: after`, or to the request's
// mode. If the request has no other costs, it sets plan.reportsOnly.
func (m *matcher) markDeclaredCosts() {
	if m.req.Mode != enforce.CheckAndConsume {
		m.markConsumed()
		return
	}
	if m.req.Settle || m.req.Reserves || m.req.Waits || !m.declaresSpentCost() {
		return
	}
	m.reportsOnly = true
	for i := range m.claims {
		c := &m.claims[i]
		for j := range c.n {
			q := &m.questions[c.first+j]
			q.after = c.cost > quota.Token && (q.limit.CostsAfter() || followsRequest(c, q))
			if c.cost != 0 && !q.after {
				m.reportsOnly = false
			}
		}
	}
}

// markConsumed is markDeclaredCosts for a request whose mode says whether its costs are spent. A cost of 0 counts as
// spent too, because a probe could deny the store call for the others.
func (m *matcher) markConsumed() {
	m.reportsOnly = m.req.Mode == enforce.ConsumeOnly
	for i := range m.claims {
		c := &m.claims[i]
		for j := range c.n {
			m.questions[c.first+j].after = m.reportsOnly && c.cost >= 0
		}
	}
}

// declaresSpentCost reports whether a limit with `costs: after` gets more than one hit.
func (p *plan) declaresSpentCost() bool {
	for i := range p.claims {
		c := &p.claims[i]
		for j := range c.n {
			if c.cost > quota.Token && p.questions[c.first+j].limit.CostsAfter() {
				return true
			}
		}
	}
	return false
}

// followsRequest reports whether an account only records usage, so that the other limits tell whether there was any.
func followsRequest(c *claim, q *question) bool {
	return (c.meter || c.rule.Shadow && q.budget) && !q.limit.AsksFirst
}

// skipsCheck reports whether a cost is charged as debt in the first store call. That call then succeeds whatever is
// left. So a cost is checked first if the request has others that a denial must leave uncharged.
func (p *plan) skipsCheck(c *claim, q *question) bool {
	if q.after && p.reportsOnly {
		return true
	}
	return c.spent && !q.limit.AsksFirst && !p.hasBudgets()
}

// hasBudgets reports whether the request is charged to a budget or a meter.
func (p *plan) hasBudgets() bool {
	return slices.ContainsFunc(p.questions, func(q question) bool { return q.budget })
}

// mayBeSpent reports whether the rule's probes or its dialect suggest that an item's cost is for work that is done.
func (it *item) mayBeSpent() bool {
	followsProbe := it.count.isProbed() && !it.limit.AsksFirst
	return followsProbe || it.limit.CountsDenied && it.count.cost > quota.Token && !it.count.isCheck
}

// countsDenied reports whether a limit is charged the whole cost although the request is denied.
func (it *item) countsDenied() bool { return it.after || !it.budget && it.mayBeSpent() }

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
	req.LooksFirst = false // or planning would record the request as a look or as its cost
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
	return slices.ContainsFunc(p.questions, func(q question) bool { return q.after })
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
		if !q.after {
			q.ask.Cost = 0
		}
	}
}
