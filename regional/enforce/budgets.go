package enforce

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce/internal/cache"
)

// A budget is asked like a bucket whose level is the room in the region's allowance. A request asks its rates first, and its budgets only
// if these admit. If a budget then denies, the rates get their tokens back. So a customer never pays for a denied request, and a refund
// that is lost costs a rate some tokens for one period.

// Budgets counts the limits of a day or more: see budget.Clerk.
type Budgets interface {
	// Take charges all asks or none. ok is false if the region's store is away.
	Take(ctx context.Context, now quota.Micros, asks []budget.Ask) (all []budget.Outcome, ok bool)
	// Alone is Take by this agent's part of the allowances.
	Alone(now quota.Micros, asks []budget.Ask, charge bool) []budget.Outcome
}

// account is a budget of a request, and the last that was heard of it.
type account struct {
	limit  *rules.Limit
	chosen quota.Tokens // as in budget.Entry
	budget.Outcome
}

// accountOf returns the account of a budget. It is that of another item if several rules count the same key.
func accountOf(q *question, others []item) *account {
	for i := range others {
		if o := &others[i]; o.budget && o.ask.Key == q.ask.Key {
			return o.account
		}
	}
	if q.limit.Chosen() {
		return &account{limit: q.limit, chosen: q.limit.Burst}
	}
	return &account{limit: q.limit}
}

// need returns how much room an ask needs, 0 if nothing denies it.
func need(a *bucket.Ask) quota.Tokens {
	switch {
	case a.Cost < 0 || a.Settle:
		return 0
	case a.Debt > 0:
		return max(a.Cost-a.Debt, 1)
	}
	return a.Cost
}

// left returns what is left of the limit and the balance, as far as the region knows.
func (ac *account) left() quota.Tokens { return ac.Terms.Total(ac.limit.Burst) - ac.Used }

// ask returns what a is for the kernel, while a policy or none decides it.
func (ac *account) ask(a *bucket.Ask, policy bucket.Holding) budget.Ask {
	l := ac.limit
	b := budget.Ask{Key: a.Key, Class: l.Class(), Cost: a.Cost, Need: need(a), Limit: l.Burst, Chosen: ac.chosen, Most: min(l.Burst+a.Debt, quota.MaxTokens)}
	if a.Cost == 0 && !a.Settle && l.Burst <= 0 {
		b.Need = 1 // it denies looks, too
	}
	if policy == bucket.Allowed && b.Need <= l.Burst { // above the rule's number, only an allowance can speak for a customer
		b.Need, b.Most = 0, quota.MaxTokens
	}
	b.Expires = l.LongestWindow() + l.LongestWindow()/cache.ClockError
	return b
}

// verdict takes an outcome, and returns it as that of a bucket.
func (ac *account) verdict(a *bucket.Ask, o budget.Outcome, policy bucket.Holding) bucket.Verdict {
	ac.Outcome = o
	v := bucket.Verdict{Admitted: o.Fits, Holding: cmp.Or(policy, bucket.OnLease), Level: o.Room, Uncharged: o.Uncharged}
	v.Capacity.Burst = o.Allowance
	if a.Settle { // it has overdrawn the limit, not the allowance
		v.Level = ac.left()
	}
	if o.Coming {
		v.Retry = quota.MicrosOf(lookAgain / 2)
	}
	return v
}

// sendWithBudgets is send for a step that has budgets.
func sendWithBudgets(ctx context.Context, t *task, s *step) (res TakeResult, err error) {
	rates, budgets := step{patient: s.patient}, step{}
	for i, it := range s.items {
		if it.budget {
			budgets.add(it, &s.asks[i])
		} else if rates.add(it, &s.asks[i]); len(s.copies) > 0 {
			rates.copies = append(rates.copies, s.copies[i])
		}
	}
	if res.Admitted = true; len(rates.asks) > 0 {
		if res, err = sendRates(ctx, t, &rates); err != nil {
			return res, err
		}
	}
	verdicts := make([]bucket.Verdict, len(budgets.asks))
	if res.Admitted || !res.Copied { // a denial from memory stays free of calls
		charged := res.Admitted
		res.Admitted, res.Copied = sendBudgets(ctx, t, &budgets, verdicts, charged) && charged, false
		if charged && !res.Admitted {
			undo(ctx, t, &rates, res.Verdicts)
		}
		if !res.Admitted && errors.Is(ctx.Err(), context.Canceled) {
			return TakeResult{}, fmt.Errorf("ask for budgets: %w", ctx.Err())
		}
	}
	for i, it := range s.items {
		if it.budget {
			res.Verdicts, verdicts = slices.Insert(slices.Clip(res.Verdicts), i, verdicts[0]), verdicts[1:]
		}
	}
	return res, nil
}

// undo takes back what rates have charged or given back, also in their verdicts.
func undo(ctx context.Context, t *task, rates *step, verdicts []bucket.Verdict) {
	var back step
	for i, a := range rates.asks {
		a.Cost, a.Settle, a.Prefetch = verdicts[i].Uncharged-a.Cost, a.Cost < 0, 0
		if v := &verdicts[i]; a.Cost != 0 && v.Holding != bucket.Allowed {
			back.add(rates.items[i], &a)
			v.Level, v.Uncharged = v.Level-a.Cost, 0
		}
	}
	if len(back.asks) == 0 {
		return
	}
	if _, err := sendRates(context.WithoutCancel(ctx), t, &back); err != nil {
		t.e.cfg.Failed(err)
	}
}

// sendBudgets sets the verdicts on budgets, and reports whether all admit. Then they are charged, if charge is set.
func sendBudgets(ctx context.Context, t *task, s *step, verdicts []bucket.Verdict, charge bool) bool {
	now, policies := quota.MicrosOf(t.now), make([]bucket.Holding, len(s.asks))
	away := !t.e.connected(t.snap.now())
	for i, a := range s.asks {
		policies[i] = policyOf(&a, away && a.Mode == bucket.ModeAllow, away && a.Mode == bucket.ModeDeny)
	}
	outcomes, ok := t.e.cfg.Budgets.Take(ctx, now, budgetAsks(s, policies, charge))
	if !ok {
		t.degraded = true
		outOfTime := ctx.Err() != nil
		for i, it := range s.items {
			// A caller that has run out of time is no reason to decide without the store for others.
			policy := it.account.limit.OnStoreFailure
			policies[i] = policyOf(&s.asks[i], policy == rules.OnStoreFailureAllow && !outOfTime, policy == rules.OnStoreFailureDeny || outOfTime)
		}
		if outcomes = slices.Repeat([]budget.Outcome{{Verdict: budget.Verdict{Fits: true}, Alone: true}}, len(s.asks)); !outOfTime {
			outcomes = t.e.cfg.Budgets.Alone(now, budgetAsks(s, policies, charge), true)
		}
	}
	for i, it := range s.items {
		if policies[i] == bucket.Denied {
			outcomes[i].Fits, outcomes[i].Coming = false, false
		}
		verdicts[i] = it.account.verdict(&s.asks[i], outcomes[i], policies[i])
	}
	return !slices.ContainsFunc(verdicts, func(v bucket.Verdict) bool { return !v.Admitted })
}

// policyOf returns the holding of an ask for which a policy allows or denies everything, and 0 if the allowance decides.
func policyOf(a *bucket.Ask, allow, deny bool) bucket.Holding {
	switch {
	case allow:
		return bucket.Allowed
	case deny && need(a) > 0:
		return bucket.Denied
	}
	return 0
}

// budgetAsks returns the asks for the kernel. They cost nothing unless charge is set and no policy denies.
func budgetAsks(s *step, policies []bucket.Holding, charge bool) []budget.Ask {
	asks := make([]budget.Ask, len(s.asks))
	charge = charge && !slices.Contains(policies, bucket.Denied)
	for i, it := range s.items {
		if asks[i] = it.account.ask(&s.asks[i], policies[i]); !charge {
			asks[i].Cost = 0
		}
	}
	return asks
}

// alone decides a budget in a request whose rates have found the store away.
func (ac *account) alone(budgets Budgets, now quota.Micros, a *bucket.Ask, policy rules.OnStoreFailure, charge bool) bucket.Verdict {
	holding := policyOf(a, policy == rules.OnStoreFailureAllow, policy == rules.OnStoreFailureDeny)
	if holding == bucket.Denied {
		return ac.verdict(a, budget.Outcome{Alone: true}, holding)
	}
	ask := ac.ask(a, holding)
	if charge && ask.Need > 0 { // it has been admitted
		ask.Need, ask.Most = 0, quota.MaxTokens
	}
	return ac.verdict(a, budgets.Alone(now, []budget.Ask{ask}, charge)[0], holding)
}
