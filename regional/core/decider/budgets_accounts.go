package decider

import (
	"iter"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func (t *task) countsBudgets() bool { return t.snap.Budgets && t.e.cfg.Reporter != nil }

// charges returns Decision.Charges: the budgets and meters that an admitted reservation has charged.
func (t *task) charges() (c enforce.Charges) {
	if !t.req.Reserves || !t.countsBudgets() {
		return c
	}
	c.Accounts = []enforce.Account{} // not nil, even if it stays empty
	note := func(descriptor int, k quota.Key, l *rules.Limit) {
		a := t.accountOf(descriptor, k, l)
		a.Unprotected = t.isUnprotected(k)
		a.Until = t.holdUntil(l)
		c.Accounts = append(c.Accounts, a)
	}
	for i := range t.plan.descriptors {
		d := &t.plan.descriptors[i]
		for _, it := range t.paidBudgets(d) {
			note(i, it.ask.Key, it.planned.limit)
		}
		for k, l := range t.metersOf(d) {
			note(i, k, l)
		}
	}
	if len(c.Accounts) > 0 {
		c.At = t.plan.plannedAt
	}
	return c
}

// accountOf returns the Account of a descriptor's budget, as the rules have it.
func (t *task) accountOf(descriptor int, k quota.Key, l *rules.Limit) enforce.Account {
	a := enforce.Account{Descriptor: descriptor, Key: k, Plan: planOf(l), PlanID: l.PlanID(), Final: l.CountsFinal()}
	if l.HitsPerRequest > 1 {
		a.Hits = l.HitsPerRequest
	}
	return a
}

// metersOf yields the key and the limit of each meter that counts a descriptor.
func (t *task) metersOf(d *planned) iter.Seq2[quota.Key, *rules.Limit] {
	return func(yield func(quota.Key, *rules.Limit) bool) {
		for i := 0; d.metered && i < len(d.rule.Limits); i++ {
			if !d.meters(i) || slices.Contains(d.sharedMeters, i) {
				continue
			}
			key := quota.Key(d.keyRule.AppendBudgetKey(nil, t.req.Domain, d.entries, i))
			if d.isAlternative && t.isMeterSkipped(key) {
				continue
			}
			if !yield(key, &d.rule.Limits[i]) {
				return
			}
		}
	}
}

// isUnprotected reports whether the store has charged a key without a write ID. A charge in memory gets one when it is
// flushed.
func (t *task) isUnprotected(k quota.Key) bool {
	for i := range t.items {
		if it := &t.items[i]; it.budget && it.ask.Key == k {
			return it.budgetState.unprotected && !it.budgetState.FromMemory
		}
	}
	return false
}

// paidBudgets returns the budgets that have counted a descriptor: in an admitted take (charged), or afterwards because
// shadow mode has served it (billed).
func (t *task) paidBudgets(d *planned) (all []*item) {
	if d.claim < 0 {
		return nil
	}
	c := &t.counts[d.claim]
	for i := range c.items {
		if c.items[i].budget && (c.charged || c.billed) {
			all = append(all, &c.items[i])
		}
	}
	return all
}

// planOf returns usage.Entry.Chosen for a limit. One that serves overage is named even if its key says it, because a
// late report must not be invoiced by a later limit.
func planOf(l *rules.Limit) quota.Tokens {
	if l.Chosen() || l.ServesOverage() {
		return l.Burst
	}
	return 0
}

// formerRule is the placeholder rule of an account that the current rules no longer match.
var formerRule = new(rules.Rule)

// followAccounts redirects the costs of a settlement to the accounts of its reservation. If the reservation charged key
// A and the rules now match key B, then B gets a cost of 0, and A is added as a meter with the whole cost.
func (t *task) followAccounts() {
	if t.req.Accounts == nil || !t.countsBudgets() {
		return
	}
	owed := map[quota.Key]quota.Tokens{}
	for _, a := range t.req.Accounts {
		if a.Until != 0 { // it is left to settleHolds
			continue
		}
		sum := owed[a.Key] + settledCost(&t.req, a)
		owed[a.Key] = max(-quota.MaxTokens, min(sum, quota.MaxTokens))
	}
	p := &t.plan
	for i := range p.questions {
		if q := &p.questions[i]; q.budget {
			q.ask.Cost = owed[q.ask.Key]
			delete(owed, q.ask.Key)
		}
	}
	for _, a := range t.req.Accounts {
		rest := owed[a.Key]
		if rest == 0 {
			continue
		}
		delete(owed, a.Key)
		p.addUnchecked(formerAccount(a.Key), rest)
	}
}

// formerAccount returns a question for an account that the current rules no longer match.
func formerAccount(k quota.Key) question {
	return question{limit: new(rules.Limit), budget: true, ask: bucket.Ask{Key: k}}
}

// addUnchecked adds a cost or a refund of a settlement to the plan, like that of a meter.
func (p *plan) addUnchecked(q question, cost quota.Tokens) {
	q.ask = bucket.Ask{Key: q.ask.Key, Cost: cost, Settle: true}
	p.claims = append(p.claims, claim{rule: formerRule, meter: true, cost: cost, first: len(p.questions), n: 1})
	p.questions = append(p.questions, q)
}

// stampAccounts sets the request time, the plan and the hold of each account. A settlement has those of its
// reservation.
func (t *task) stampAccounts() {
	for i := range t.items {
		it := &t.items[i]
		if !it.budget {
			continue
		}
		bs := it.budgetState
		bs.shadow = !it.count.meter && (bs.shadow || it.count.rule.Shadow || t.inShadow)
		bs.plan = it.limit.PlanID()
		if at := slices.IndexFunc(t.req.Accounts, func(a enforce.Account) bool { return a.Key == it.ask.Key }); at >= 0 {
			bs.chosen = t.req.Accounts[at].Plan
			bs.plan = t.req.Accounts[at].PlanID
			bs.unprotected = t.req.Accounts[at].Unprotected
		}
		t.dateAccount(it)
		if t.req.Reserves && it.ask.Cost >= 0 {
			bs.until = t.holdUntil(it.limit)
		}
	}
}

// dateAccount gives the account of an item the time of the request, or that of the reservation which it settles.
func (t *task) dateAccount(it *item) {
	if t.plan.plannedAt == 0 {
		t.plan.plannedAt = t.e.cfg.Wall()
	}
	bs := it.budgetState
	bs.made = t.plan.plannedAt
	if t.req.Reserved > 0 {
		bs.made = t.req.Reserved
	}
	bs.notePeriod(it.window)
}

// notePeriod records when the rule's current period began, so that the refund of an earlier charge frees no headroom in
// it. Only a local-first budget needs that. For a strict one, the books decide what a refund frees.
func (bs *budgetState) notePeriod(w rules.Window) {
	if bs.limit.IsLocalFirstBudget() && bs.limit.InFixedWindows() {
		bs.windowStart = w.Start
	}
}

// configureFallbacks tells each local-first budget what it may admit if the store fails. For a key that the agent has
// not seen, that is the region's standing share (at least one token), or nothing if the budget is prepaid. A budget
// that fails closed gets no such fallback: it needs an allowance from the leader. A strict budget gets only the end of
// its period, which the charge log needs.
func (t *task) configureFallbacks() {
	for i := range t.items {
		it := &t.items[i]
		l := it.limit
		if it.budget && !l.IsLocalFirstBudget() && !l.Prepaid() {
			it.budgetState.fallback.WindowEnd = it.window.End
		}
		if !it.budget || !l.IsLocalFirstBudget() || failsClosed(l) {
			continue
		}
		f := usage.Fallback{LocalFirst: true}
		if !l.Prepaid() {
			share := l.StandingShare(t.snap.Region, t.snap.Shares).Burst
			f.Standing = min(max(share, quota.Token), l.Burst)
			f.WindowEnd = it.window.End
		}
		it.budgetState.fallback = f
	}
}

func failsClosed(l *rules.Limit) bool {
	return l.OnStoreFailure == rules.OnStoreFailureDeny || l.OnDisconnect == rules.OnDisconnectDeny
}
