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

// useBudget makes an item a budget with the key in p.name.
func (p *plan) useBudget(it *item) {
	it.ask.Key = quota.Key(p.name)
	if it.account = p.accounts[it.ask.Key]; it.account != nil {
		return
	}
	if p.accounts == nil {
		p.accounts = map[quota.Key]*account{}
	}
	it.account = &account{limit: it.limit}
	if it.limit.Chosen() {
		it.account.chosen = it.limit.Burst
	}
	p.accounts[it.ask.Key] = it.account
}

// isBudget reports whether the coordinators count a limit.
func (p *plan) isBudget(l *rules.Limit) bool { return p.budgets != nil && l.IsBudget() }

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
	b.Expires = l.LongestWindow() + l.LongestWindow()/clockError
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

// ask is Store.Take for asks that may have budgets.
func (e *Enforcer) ask(ctx context.Context, s *snapshot, p *plan, t Take) (res TakeResult, err error) {
	if len(p.accounts) == 0 {
		return e.askRates(ctx, t)
	}
	rates := t
	rates.Asks, rates.copies = nil, nil
	var budgets []bucket.Ask
	for i, a := range t.Asks {
		if p.accounts[a.Key] != nil {
			budgets = append(budgets, a)
		} else if rates.Asks = append(rates.Asks, a); len(t.copies) > 0 {
			rates.copies = append(rates.copies, t.copies[i])
		}
	}
	if res.Admitted = true; len(rates.Asks) > 0 {
		rates.verdicts = make([]bucket.Verdict, len(rates.Asks))
		if res, err = e.askRates(ctx, rates); err != nil || len(budgets) == 0 {
			return res, err
		}
	}
	verdicts := make([]bucket.Verdict, len(budgets))
	if res.Admitted || !res.Copied { // a denial from memory stays free of calls
		charged := res.Admitted
		res.Admitted, res.Copied = e.askBudgets(ctx, s, p, budgets, verdicts, charged) && charged, false
		if charged && !res.Admitted {
			e.undo(ctx, rates, res.Verdicts)
		}
		if !res.Admitted && errors.Is(ctx.Err(), context.Canceled) {
			return TakeResult{}, fmt.Errorf("ask for budgets: %w", ctx.Err())
		}
	}
	all := make([]bucket.Verdict, len(t.Asks))
	for i, a := range t.Asks {
		if p.accounts[a.Key] != nil {
			all[i], verdicts = verdicts[0], verdicts[1:]
		} else {
			all[i], res.Verdicts = res.Verdicts[0], res.Verdicts[1:]
		}
	}
	res.Verdicts = all
	return res, nil
}

func (e *Enforcer) askRates(ctx context.Context, t Take) (TakeResult, error) {
	res, err := e.cfg.Store.Take(ctx, t)
	if err == nil && len(res.Verdicts) != len(t.Asks) {
		err = fmt.Errorf("%w: %d verdicts on %d asks", ErrStoreDown, len(res.Verdicts), len(t.Asks))
	}
	return res, err
}

// undo takes back what rates have charged or given back, also in their verdicts.
func (e *Enforcer) undo(ctx context.Context, t Take, verdicts []bucket.Verdict) {
	var back []bucket.Ask
	for i, a := range t.Asks {
		a.Cost, a.Settle, a.Prefetch = verdicts[i].Uncharged-a.Cost, a.Cost < 0, 0
		if a.Cost != 0 && verdicts[i].Holding != bucket.Allowed {
			back, verdicts[i].Level, verdicts[i].Uncharged = append(back, a), verdicts[i].Level-a.Cost, 0
		}
	}
	if len(back) == 0 {
		return
	}
	if _, err := e.cfg.Store.Take(context.WithoutCancel(ctx), Take{Incarnation: t.Incarnation, Config: t.Config, Asks: back}); err != nil {
		e.cfg.Failed(err)
	}
	for i := range back {
		e.copies.forget(back[i].Key)
	}
}

// askBudgets sets the verdicts on budgets, and reports whether all admit. Then they are charged, if charge is set.
func (e *Enforcer) askBudgets(ctx context.Context, s *snapshot, p *plan, all []bucket.Ask, verdicts []bucket.Verdict, charge bool) bool {
	now, connected := quota.MicrosOf(p.now), e.connected(s.now())
	policies := make([]bucket.Holding, len(all))
	for i := range all {
		if !connected {
			policies[i] = policyOf(&all[i], all[i].Mode == bucket.ModeAllow, all[i].Mode == bucket.ModeDeny)
		}
	}
	outcomes, ok := e.cfg.Budgets.Take(ctx, now, p.budgetAsks(all, policies, charge))
	if !ok {
		p.degraded, p.outOfTime = true, ctx.Err() != nil
		for i := range all {
			// A caller that has run out of time is no reason to decide without the store for others.
			policy := p.accounts[all[i].Key].limit.OnStoreFailure
			policies[i] = policyOf(&all[i], policy == rules.OnStoreFailureAllow && !p.outOfTime, policy == rules.OnStoreFailureDeny || p.outOfTime)
		}
		if outcomes = slices.Repeat([]budget.Outcome{{Verdict: budget.Verdict{Fits: true}, Alone: true}}, len(all)); !p.outOfTime {
			outcomes = e.cfg.Budgets.Alone(now, p.budgetAsks(all, policies, charge), true)
		}
	}
	for i := range all {
		if policies[i] == bucket.Denied {
			outcomes[i].Fits, outcomes[i].Coming = false, false
		}
		verdicts[i] = p.accounts[all[i].Key].verdict(&all[i], outcomes[i], policies[i])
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
func (p *plan) budgetAsks(all []bucket.Ask, policies []bucket.Holding, charge bool) []budget.Ask {
	asks := make([]budget.Ask, len(all))
	charge = charge && !slices.Contains(policies, bucket.Denied)
	for i := range all {
		if asks[i] = p.accounts[all[i].Key].ask(&all[i], policies[i]); !charge {
			asks[i].Cost = 0
		}
	}
	return asks
}

// alone decides a budget in a request whose rates have found the store away.
func (l *local) alone(now quota.Micros, it *item, policy rules.OnStoreFailure, charge bool) bucket.Verdict {
	holding := policyOf(&it.ask, policy == rules.OnStoreFailureAllow, policy == rules.OnStoreFailureDeny)
	if holding == bucket.Denied {
		return it.account.verdict(&it.ask, budget.Outcome{Alone: true}, holding)
	}
	ask := it.account.ask(&it.ask, holding)
	if charge && ask.Need > 0 { // it has been admitted
		ask.Need, ask.Most = 0, quota.MaxTokens
	}
	return it.account.verdict(&it.ask, l.budgets.Alone(now, []budget.Ask{ask}, charge)[0], holding)
}
