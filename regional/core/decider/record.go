package decider

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// The store call that admits a request also charges it, so usually nothing is left to do. This file makes the charges
// that no admission has made. They are unconditional, because the decision is final by now:
//
//	a meter           what is served, if the admission has not carried it
//	a shadow budget   what is served beyond its limit, so that it can be billed as overage
//	any limit         a cost that counts although it is denied: see spent.go

// record is the stage that makes the unconditional charges, in one store call, or else in the in-memory fallback.
func (t *task) record(ctx context.Context) stage {
	t.probeTooLarge(ctx)
	t.completeCharges()
	if !t.recordInStore(ctx) {
		t.recordInMemory(ctx)
	}
	t.showFinalCosts()
	return stageAnswer
}

// dueCharge returns the unconditional charge of an item. isDue is false if it has none.
func (t *task) dueCharge(ctx context.Context, it *item) (q question, isDue bool) {
	switch c := it.count; {
	case c.charged || it.ask.Cost == 0:
	case c.meter:
		return *it.question, t.isBilled(ctx, it)
	case c.early == enforce.UnknownRegion && !(it.budget && it.onDenial == isSpent):
	case it.isShadowBudget():
		return it.owing(true), t.isBilled(ctx, it)
	case it.onDenial == takesNothing, !mayOwe(it.question, &t.req):
	case it.chargesDenied():
		return it.owing(true), true
	default:
		return t.forfeitOf(it)
	}
	return q, false
}

// forfeitOf returns the charge that counts a denied cost against a budget without a bill. It takes at most what is
// left. A customer with a balance is spared, because their next requests would be paid from it. So is everybody while
// the region is partitioned, because it then also denies customers who are below their limits.
func (t *task) forfeitOf(it *item) (q question, isDue bool) {
	q = *it.question
	q.ask.Debt = 0
	q.ask.Settle = true
	q.treatment = usage.Capped
	q.hold.until = usage.Forfeit
	isSpared := it.limit.Prepaid() || it.budgetState.Terms.Balance > 0 || !t.e.connected(t.snap.now())
	isUsedUp := it.basis != unasked && it.budgetState.left() <= 0
	return q, !isSpared && !isUsedUp
}

func (q *question) isForfeit() bool { return q.hold.until == usage.Forfeit }

// isBilled reports whether a meter or a shadow budget records its cost. A request for new work counts only if it is
// served, and its caller is still waiting.
func (t *task) isBilled(ctx context.Context, it *item) bool {
	return !it.isNewWork() || t.serves(it) && ctx.Err() == nil
}

// isNewWork is false for a late cost, a settlement and a refund.
func (it *item) isNewWork() bool { return it.ask.Cost > 0 && !it.purpose.IsFollowUp() }

// serves reports whether the work that an item stands for will be done, going by the verdicts so far: the request is
// admitted, is more than a check, and has room in the item's quota group.
func (t *task) serves(it *item) bool {
	isAdmitted := t.inShadow || !t.over()
	return isAdmitted && !t.isCheckOnly() && !t.isSkipped(it)
}

func (it *item) isShadowBudget() bool { return it.budget && it.budgetState.shadow }

// charge is an unconditional charge of an item.
type charge struct {
	item *item
	question
	// before is the outcome that has decided a budget.
	before allowance.Outcome
}

func (t *task) dueCharges(ctx context.Context) (all []charge) {
	for i := range t.items {
		it := &t.items[i]
		q, isDue := t.dueCharge(ctx, it)
		if !isDue {
			continue
		}
		c := charge{item: it, question: q}
		if it.budget {
			c.before = it.budgetState.Outcome
		}
		all = append(all, c)
	}
	return all
}

// recordInStore sends the due charges to the store. It reports false if that is unavailable.
func (t *task) recordInStore(ctx context.Context) (ok bool) {
	due := t.dueCharges(ctx)
	if len(due) == 0 {
		return true
	}
	t.path = slowPath
	if t.degraded || t.err != nil || t.e.outage.Down() {
		return false
	}
	var s step
	for i := range due {
		s.add(due[i].item, &due[i].question)
	}
	if !slices.ContainsFunc(s.items, (*item).isBilledIfServed) {
		ctx = context.WithoutCancel(ctx)
	}
	res, err := t.send(ctx, &s)
	if err != nil {
		t.noteFailure(ctx, &res, err)
		return false
	}
	t.snap.saw(res.Now)
	for i := range due {
		c, v := &due[i], &res.Verdicts[i]
		if c.budget {
			c.item.isForfeited = c.isForfeit() && v.Uncharged == 0
			t.keepUncharged(c.item.budgetState, &c.question, v)
		} else {
			observeCharge(&t.e.cfg, &item{question: &c.question, v: *v, answeredAt: res.Now, waited: c.item.waited}, nil)
		}
		t.e.cache.Drop(c.ask.Key) // it has the level before the charge
		t.showCharge(c, v)
	}
	return true
}

// isBilledIfServed reports whether the charge of an item must be abandoned if its caller leaves.
func (it *item) isBilledIfServed() bool {
	return (it.count.meter || it.isShadowBudget()) && it.isNewWork()
}

// noteFailure is diagnose for a store call that decides nothing.
func (t *task) noteFailure(ctx context.Context, res *enforce.TakeResult, err error) {
	t.unanswered = res.Unanswered
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
	case errors.Is(err, enforce.ErrStale):
		t.e.refresh(ctx, t.now, t.snap)
	case t.timeoutOf(ctx, err) != deadlineTooShort:
		t.e.cfg.Failed(err)
		t.e.outage.Begin(t.now, res.Waited, t.e.noneAsleep(t.now))
	}
}

// recordInMemory makes the charges that are still due in the in-memory fallback, from where they reach the store later.
func (t *task) recordInMemory(ctx context.Context) {
	for _, c := range t.dueCharges(ctx) {
		switch it := c.item; {
		case c.isForfeit(): // as in a partition, the customer may be below their limits
		case it.budget:
			v := t.chargeBudgetInMemory(it.budgetState, &c.question)
			t.showCharge(&c, &v)
		case !it.count.rule.Shadow:
			late := *it
			late.question = &c.question
			t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) { t.chargeLocally(b, &late) })
			t.showCharge(&c, &late.v)
			t.owesStore = true
		}
	}
}

func (t *task) chargeBudgetInMemory(bs *budgetState, q *question) bucket.Verdict {
	return bs.decideLocally(t.e.cfg.Reporter, quota.MicrosOf(t.now), q, rules.OnStoreFailureLocal, true)
}

// completeCharges finishes the budgets that need no further charge.
func (t *task) completeCharges() {
	for i := range t.items {
		switch it := &t.items[i]; {
		case !it.budget:
		case it.count.meter && it.ask.Cost == 0:
			t.reportPlan(it)
		case it.count.charged:
			t.keepUncharged(it.budgetState, it.question, &it.v)
		case t.req.Reserves && it.ask.Cost == 0 && it.isShadowBudget() && it.count.early != enforce.UnknownRegion:
			it.count.billed = t.serves(it) // the reservation must name the account for its settlement
		}
	}
}

// keepUncharged charges in memory what the store has skipped of a budget's cost or refund, because the key's shard has
// no allowances yet, or too many unreported keys. v is the store's verdict, and becomes that of the fallback.
func (t *task) keepUncharged(bs *budgetState, q *question, v *bucket.Verdict) {
	mayBeCapped := q.ask.Cost > 0 && q.treatment == usage.Capped
	if v.Uncharged == 0 || bs.FromMemory || mayBeCapped {
		return
	}
	rest := *q
	rest.ask.Cost = v.Uncharged
	if q.ask.Cost < 0 {
		rest.ask.Cost = -v.Uncharged
	}
	*v = t.chargeBudgetInMemory(bs, &rest)
}

// showCharge updates the outcome of an item, so that the response keeps the reason of the decision, and shows what is
// left after the charge.
func (t *task) showCharge(c *charge, v *bucket.Verdict) {
	switch it := c.item; {
	case it.count.meter:
	case it.isShadowBudget():
		it.count.billed = t.serves(it)
	case it.budget:
		charged := c.ask.Cost - v.Uncharged
		it.budgetState.Outcome = c.before
		it.budgetState.Used += charged
		it.budgetState.Room -= charged
		if !c.isForfeit() {
			it.v.Uncharged = v.Uncharged
			t.chargedDenied = true
		}
	default:
		// Retry is the time until the whole cost fits. A client that came back sooner would be charged again.
		it.v = rejudge(&it.ask, v)
		it.v.Uncharged = v.Uncharged
		t.chargedDenied = true
	}
}
