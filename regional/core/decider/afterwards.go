package decider

import (
	"context"

	"github.com/quorate/quorate/regional/enforce"
)

// Some costs are known only when the work is done, as the tokens of a language model. Gateways ask with
// a cost of 0 before, and charge afterwards (in Envoy: hits_addend 0, and apply_on_stream_done). On the
// wire a charge looks like any request with many hits. The looks tell the difference: if a rule has one for
// each charge, the hits that requests state are already spent. They are charged whatever the bucket holds.
// The answer is a denial if they were more than what was left, in case nothing was spent yet.
// That is only a guess, so it holds for rate limits alone: spent.go says what it does to budgets.
// afterwards_probes.go counts the looks and charges of the whole region.
//
// Other gateways state the size of a request before its work, and for an empty one that is 0, too. There
// denied requests must take nothing. Their zeros are few, and `settle: false` is for rules where they are not.
//
// Some gateways ask with a cost of 1 before, and never look. Their rules have to say so: see spent.go.

// statesCost reports whether the request says what descriptor i costs, and that is more than nothing.
func statesCost(r *enforce.Request, i int) bool {
	d := &r.Descriptors[i]
	return !d.Refund && (d.Hits != nil && *d.Hits > 0 || d.Hits == nil && r.Hits > 0)
}

// looksAt reports whether descriptor i of the request is a look.
func looksAt(r *enforce.Request, i int) bool {
	d := &r.Descriptors[i]
	return !d.Refund && d.Hits != nil && *d.Hits == 0
}

// dependsOnLooks reports whether looks decide what a denial does to a count. They do not if its limits have `settle`.
func (c *count) dependsOnLooks() bool {
	l := c.items[0].limit
	return len(c.items) > 1 || !l.Settle && !l.AsksFirst
}

// tallied returns the descriptors of a request if it may call the store for tallies, and otherwise none.
func (t *task) tallied() []planned {
	if t.req.LooksFirst && !t.e.outage.Down() {
		return t.plan.descriptors
	}
	return nil
}

// shareLooks tells the other agents of the looks of a request, if they need them. This comes before the answer, so that
// they know when the charge comes.
func (t *task) shareLooks(ctx context.Context) {
	for i, d := range t.tallied() {
		if d.claim >= 0 && looksAt(&t.req, i) && t.counts[d.claim].dependsOnLooks() {
			t.e.looks.publish(ctx, d.rule, t.now, t.e.agents())
		}
	}
}

// learnSpent marks the costs that were denied, and that the looks at other agents show to be spent.
func (t *task) learnSpent(ctx context.Context) {
	for i, d := range t.tallied() {
		if d.claim < 0 || !statesCost(&t.req, i) {
			continue
		}
		if c := &t.counts[d.claim]; !c.charged && !c.isProbed() && c.needsTally() {
			c.spentInRegion = t.e.looks.spentInRegion(ctx, d.rule, t.now)
		}
	}
}

// needsTally reports whether the region's probes can change what a denied cost is charged to.
func (c *count) needsTally() bool {
	first := &c.items[0]
	return c.dependsOnLooks() && !first.after && !first.mayBeSpent()
}

// denyOverdrawn denies what was spent beyond the rest of a bucket. It stays charged, so probes alone never make it deny
// a request that a budget or a meter has counted.
func (t *task) denyOverdrawn() {
	for i := range t.items {
		it := &t.items[i]
		mayDeny := it.count.isProbed() && !t.plan.hasBudgets() || it.after && !it.limit.Settle
		if mayDeny && it.count.charged && it.ask.Settle && t.tookMoreThanTheRest(it) {
			it.state, it.v.Retry = overdrawn, 1
			if wait, ok := it.v.Capacity.TimeTo(it.v.Level, 1); ok {
				it.v.Retry = max(1, wait)
			}
		}
	}
}

// tookMoreThanTheRest reports whether a cost that was settled was more than its limit had left. For a rate limit
// that is the region's bucket, unless the request has said that it needs no admission.
func (t *task) tookMoreThanTheRest(it *item) bool {
	left := it.v.Level
	if it.budget || t.req.Mode == enforce.ConsumeOnly {
		left = it.leftOfLimit()
	}
	return left < 0 || it.v.Uncharged > 0 || it.isZeroRate()
}

// isZeroRate reports whether an item is a rate limit of 0, which denies even a cost of 0.
func (it *item) isZeroRate() bool { return !it.budget && it.limit.Burst <= 0 }
