package enforce

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Under `costs: after`, a gateway reports the cost of a call that it has already served. This file keeps such a late
// cost from being dropped like a check: when the gateway hangs up, or when the customer has earned a ban meanwhile. An
// operator's block does drop it, because the key may be stolen.

// HasLateCost reports whether a request has a cost that `costs: after` declares as spent. Decide charges that even if
// its context has ended. HasLateCost charges nothing, and is for quorate's own use.
func (e *Enforcer) HasLateCost(now time.Duration, req Request) bool {
	s, err := e.rules(&req)
	if err != nil || !req.exceedsOneHit() {
		return false
	}
	req.LooksFirst = false // or planning would record the request as a look or as its cost
	t := e.newTask(now, s, &req)
	defer e.tasks.Put(t)
	makePlan(e, s, now, &t.req, &t.plan)
	return t.plan.hasLateCost()
}

// exceedsOneHit reports whether some descriptor costs more than one hit. Most checks do not, and so need no plan.
func (r *Request) exceedsOneHit() bool {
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
func (e *Enforcer) chargeDespiteBan(ctx context.Context, now time.Duration, s *snapshot, req *Request) {
	if !s.billsDespiteBans() || !e.HasLateCost(now, *req) || isBlockedByOperator(e, s, req) {
		return
	}
	var discarded Decision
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
