package enforce

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// Some costs count although their request is denied: those above 1 of a limit with CountsDenied, and those that looks
// show to be spent (afterwards.go). Such a request is asked for like any other, so it costs nothing more while it is
// admitted. If it is denied, a second take charges it at once, because the next request must see the debt.
//
// But the denial may not be the last word: other regions may have the tokens. So the second take leaves out the smallest
// part of the cost, and the request goes on with this rest. It waits for a lease as any request does, and is admitted
// if that pays the debt. So tokens pay for all that is admitted.

// countsDenied reports whether the cost of a count is charged to one of its limits even if it is denied.
func (c *count) countsDenied(l *rules.Limit) bool {
	return c.spent && !l.AsksFirst || l.CountsDenied && c.cost > quota.Token
}

// deniedCosts returns the items of the shadow rules or of the others that must still be charged.
func (p *plan) deniedCosts(shadow bool) iter.Seq[*item] {
	return func(yield func(*item) bool) {
		for i := range p.counts {
			c := &p.counts[i]
			if c.charged || c.rule.Shadow != shadow || c.early == ZeroLimit || c.early == UnknownRegion {
				continue
			}
			for j := c.first; j < c.first+c.n; j++ {
				it := &p.items[j]
				if c.countsDenied(it.limit) && it.wholeCost == 0 && it.ask.Cost > it.smallestCost() && !yield(it) {
					return
				}
			}
		}
	}
}

// smallestCost returns the least that the item's bucket can be asked for. A sliding window has whole slots.
func (it *item) smallestCost() quota.Tokens {
	if it.limit.Window > 0 {
		return quota.Token
	}
	return 1
}

// asSpent returns the item for the take that charges a denied cost.
func (it *item) asSpent() item {
	spent := *it
	spent.ask.Cost -= it.smallestCost()
	spent.owe(true)
	return spent
}

// goOnWithRest takes the answer to asSpent, and leaves the item what is not charged yet.
func (it *item) goOnWithRest(spent *item) {
	it.wholeCost, it.ask.Cost = it.ask.Cost, it.smallestCost()+spent.v.Uncharged
	it.v, it.answeredAt, it.waited = bucket.Judge(&it.ask, balanceOf(&spent.v), false), spent.answeredAt, false
	it.v.Admitted = !it.over
}

// countDenied charges the costs that count although the last take has not charged them.
func (e *Enforcer) countDenied(ctx context.Context, t *task) error {
	p := t.p
	e.learnSpent(ctx, t)
	var items []*item
	var asks []bucket.Ask
	for it := range p.deniedCosts(t.shadow) {
		items, asks = append(items, it), append(asks, it.asSpent().ask)
	}
	if len(asks) == 0 {
		return nil
	}
	// A gateway need not wait for the answer to a charge.
	res, err := e.ask(context.WithoutCancel(ctx), t.s, p, Take{Incarnation: t.s.Incarnation, Config: t.s.Version, Asks: asks})
	switch {
	case err == nil:
	case slices.ContainsFunc(p.counts, func(c count) bool { return c.charged }):
		e.cfg.Failed(err) // to decide again would charge these twice
		return nil
	default:
		p.blocked = res.Waited
		return err
	}
	t.s.saw(res.Now)
	p.late = true
	for i, it := range items {
		spent := it.asSpent()
		spent.v, spent.answeredAt = res.Verdicts[i], res.Now
		e.observeSpent(&spent)
		it.goOnWithRest(&spent)
		e.copies.drop(it.ask.Key) // it has the level before the charge
	}
	return nil
}

// observeSpent reports a denied cost that was charged as demand.
func (e *Enforcer) observeSpent(spent *item) {
	o, wanted := spent.demand(true)
	o.Waited = spent.waited
	if wanted && e.cfg.Demand != nil && e.cfg.Demand.Observe(o) && e.cfg.Wake != nil {
		e.cfg.Wake()
	}
}

// countDenied is Enforcer.countDenied while the store is away.
func (l *local) countDenied(now time.Duration, p *plan, agents int64) {
	for it := range p.deniedCosts(false) {
		if p.policy(it) != rules.OnStoreFailureLocal {
			continue
		}
		spent := it.asSpent()
		l.mu.Lock()
		l.charge(quota.MicrosOf(max(now, l.since)), &spent, agents)
		l.mu.Unlock()
		it.goOnWithRest(&spent)
	}
}

// restoreCosts gives the items their whole costs again, for the answer. A client that comes back with the same cost before
// it fits is charged again, so Retry must not end with the debt.
func (p *plan) restoreCosts() {
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			if it.wholeCost == 0 {
				continue
			}
			uncharged := it.ask.Cost - it.smallestCost()
			it.ask.Cost, it.wholeCost = it.wholeCost, 0
			if !c.charged {
				it.v = bucket.Judge(&it.ask, balanceOf(&it.v), false)
				it.v.Uncharged, p.settles = uncharged, true
			}
		}
	}
}
