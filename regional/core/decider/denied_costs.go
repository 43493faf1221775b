package decider

import (
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// Some costs are charged even if their request is denied, because the work may be done already: spent.go says which.
// Such a request is first checked like any other, so an admitted one needs no extra call. If it is denied, a second
// take charges it at once as debt, so that the next request sees it.
//
// The denial may not be final, because other regions may have the tokens. So the second take holds back the smallest
// possible amount, and the request continues with this remainder as its cost. Say a bucket has 100, and the cost is
// 300. The second take leaves it at about -200. The request waits for a lease as any other, and its remainder fits only
// if that lease repays the debt. So nothing is admitted without tokens, and nothing is charged twice. If the
// denial stands, chargeOwed adds the remainder to budgets, because they are invoiced.

// deniedCosts returns the items of a group that must still be charged.
func deniedCosts(g *group) (all []*item) {
	for _, it := range g.items {
		c := it.count
		if !c.charged && c.early != enforce.ZeroLimit && c.early != enforce.UnknownRegion && it.countsDenied() &&
			it.question == it.planned && it.ask.Cost > it.smallestCost() {
			all = append(all, it)
		}
	}
	return all
}

// smallestCost returns the smallest cost above 0: one fixed-point unit, or a whole token in a sliding window. For a
// budget it is one hit, so that an export never shows a fraction of one.
func (q *question) smallestCost() quota.Tokens {
	if q.budget {
		return q.limit.Cost(quota.Token)
	}
	if q.limit.Window > 0 {
		return quota.Token
	}
	return 1
}

// asSpent returns a copy of an item for the second take: a late cost of all but the smallest amount.
func asSpent(it *item) *item {
	spent, q := *it, it.owing(true)
	q.ask.Cost -= q.smallestCost()
	spent.question = &q
	return &spent
}

// keepRemainder lowers an item's cost to what the second take has not charged. spent is its copy from asSpent.
func (t *task) keepRemainder(it, spent *item) {
	rest := *it.planned
	rest.ask.Cost = rest.smallestCost() + spent.v.Uncharged
	rest.isRemainder = true
	it.question, it.waited = &rest, false
	it.recordProbe(&spent.v, spent.answeredAt, it.basis)
	it.v.Admitted = !it.over()
	if t.chargedDenied == nil {
		t.chargedDenied = map[quota.Key]quota.Tokens{}
	}
	t.chargedDenied[it.ask.Key] += it.planned.ask.Cost - rest.ask.Cost
}

// deductCharged lowers the costs of a new plan by what its limits were charged under an earlier one. Otherwise a
// request would pay twice if the rules change while it waits.
func (t *task) deductCharged() {
	if t.chargedDenied == nil {
		return
	}
	charged := maps.Clone(t.chargedDenied)
	for i := range t.items {
		it := &t.items[i]
		if paid := min(charged[it.ask.Key], it.ask.Cost); paid > 0 {
			charged[it.ask.Key] -= paid
			rest := *it.planned
			rest.ask.Cost -= paid
			rest.isRemainder = true
			it.question = &rest
		}
	}
}

// chargeDenied makes the second take for a group, if any of its denied costs must be charged.
func (t *task) chargeDenied(ctx context.Context, g *group) error {
	t.learnSpent(ctx, g)
	denied := deniedCosts(g)
	if len(denied) == 0 {
		return nil
	}
	var s step
	for _, it := range denied {
		spent := asSpent(it)
		s.add(spent, spent.question)
	}
	// The charge must complete even if the gateway hangs up.
	res, err := t.send(context.WithoutCancel(ctx), &s)
	switch {
	case err == nil:
	case slices.ContainsFunc(t.counts, func(c count) bool { return c.charged }):
		t.e.cfg.Failed(err) // to decide again would charge these twice
		return nil
	default:
		t.blocked = res.Waited
		return err
	}
	t.snap.saw(res.Now)
	t.path = slowPath
	for i, spent := range s.items {
		spent.v, spent.answeredAt = res.Verdicts[i], res.Now
		observeCharge(&t.e.cfg, spent, nil)
		t.keepRemainder(denied[i], spent)
		t.e.cache.Drop(spent.ask.Key) // it has the level before the charge
	}
	return nil
}

// chargeDeniedLocally is chargeDenied in the in-memory fallback.
func (t *task) chargeDeniedLocally() {
	for _, it := range deniedCosts(&t.enforced) {
		if p := t.policyFor(it); p != rules.OnStoreFailureAllow && p != rules.OnStoreFailureDeny {
			spent := asSpent(it)
			t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) { t.chargeLocally(b, spent) })
			t.keepRemainder(it, spent)
		}
	}
}

// restoreCosts undoes keepRemainder before the response is built, so that Retry is the time until the whole cost fits.
// A client that retried as soon as the debt is repaid would be denied and charged again. It reports whether a denied
// cost was charged.
func (t *task) restoreCosts() (chargedDenied bool) {
	for i := range t.items {
		it := &t.items[i]
		if it.question == it.planned {
			continue
		}
		uncharged := it.ask.Cost - it.smallestCost()
		if it.budget {
			uncharged = it.v.Uncharged // from chargeOwed
		}
		if it.question = it.planned; !it.count.charged {
			it.v = rejudge(&it.ask, &it.v)
			it.v.Uncharged, chargedDenied = uncharged, true
		}
	}
	return chargedDenied
}
