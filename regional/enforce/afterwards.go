package enforce

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
)

// Some costs are known only when the work is done, as the tokens of a language model. Gateways ask with
// a cost of 0 before, and charge afterwards (in Envoy: hits_addend 0, and apply_on_stream_done). On the
// wire a charge looks like any request with many hits. The looks tell the difference: if a rule has one for
// each charge, the hits that requests state are already spent. They are charged whatever the bucket holds.
// The answer is a denial if they were more than what was left, in case nothing was spent yet.
// looks.go counts the looks and charges of the whole region.
//
// Other gateways state the size of a request before its work, and for an empty one that is 0, too. There
// denied requests must take nothing. Their zeros are few, and `settle: false` is for rules where they are not.
//
// Some gateways ask with a cost of 1 before, and never look. Their rules have to say so: see denied_costs.go.

// statesCost reports whether the request says what descriptor i costs, and that is more than nothing.
func (r *Request) statesCost(i int) bool {
	d := &r.Descriptors[i]
	return !d.Refund && (d.Hits != nil && *d.Hits > 0 || d.Hits == nil && r.Hits > 0)
}

// looksAt reports whether descriptor i of the request is a look.
func (r *Request) looksAt(i int) bool {
	d := &r.Descriptors[i]
	return !d.Refund && d.Hits != nil && *d.Hits == 0
}

// markSpent marks the counts of a request whose costs are already spent, as far as this agent knows.
func (p *plan) markSpent(l *looks, req *Request) {
	for i := range p.descriptors {
		switch d := &p.descriptors[i]; {
		case d.count < 0:
		case req.looksAt(i):
			l.at(d.rule).look(p.now)
		case req.statesCost(i):
			c := &p.counts[d.count]
			c.spent = l.charge(d.rule, p.now) || c.spent
		}
	}
}

// dependsOnLooks reports whether looks decide what a denial does to a count. They do not if its limits have `settle`.
func (p *plan) dependsOnLooks(c *count) bool {
	l := p.items[c.first].limit
	return c.n > 1 || !l.Settle && !l.AsksFirst
}

// shareLooks tells the other agents of the looks of a request, if they need them. This comes before the answer, so that
// they know when the charge comes.
func (e *Enforcer) shareLooks(ctx context.Context, t *task) {
	if e.looks.store == nil || !t.req.LooksFirst || e.local.down.Load() {
		return
	}
	for i := range t.p.descriptors {
		if d := &t.p.descriptors[i]; d.count >= 0 && t.req.looksAt(i) && t.p.dependsOnLooks(&t.p.counts[d.count]) {
			e.looks.publish(ctx, d.rule, t.now, e.agents())
		}
	}
}

// learnSpent marks the costs of a request that were denied, and that the looks at other agents show to be spent.
func (e *Enforcer) learnSpent(ctx context.Context, t *task) {
	if e.looks.store == nil || !t.req.LooksFirst || e.local.down.Load() {
		return
	}
	for i := range t.p.descriptors {
		d := &t.p.descriptors[i]
		if d.count < 0 || d.rule.Shadow != t.shadow || !t.req.statesCost(i) {
			continue
		}
		if c := &t.p.counts[d.count]; !c.charged && !c.countsDenied(t.p.items[c.first].limit) && t.p.dependsOnLooks(c) {
			c.spent = c.spent || e.looks.spentInRegion(ctx, d.rule, t.now)
		}
	}
}

// owe lets a bucket owe what is already spent, and lets a look see it. A sliding window has no debts, so it charges
// what is free.
func (it *item) owe(spent bool) {
	it.ask.Settle, it.ask.Debt = it.ask.Settle || spent, it.limit.SpentDebt()
	if it.limit.Window > 0 && !spent {
		it.ask.Debt = 1 // any, so that the look is denied if no slot is free
	}
}

// denyOverdrawn denies what was spent beyond the rest of a bucket. It stays charged.
func (p *plan) denyOverdrawn() {
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; c.spent && c.charged && j < c.first+c.n; j++ {
			if it := &p.items[j]; it.ask.Settle && (it.v.Level < 0 || it.v.Uncharged > 0) {
				c.over, it.over = true, true
				it.v.Retry = quota.Micros(1)
				if wait, ok := it.v.Capacity.TimeTo(it.v.Level, 1); ok {
					it.v.Retry = max(1, wait)
				}
			}
		}
	}
}
