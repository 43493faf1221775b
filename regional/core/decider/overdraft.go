package decider

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// An overdraft is what a region admits beyond its tokens, before its first lease of a key has arrived.
//
// If a request needs more tokens of a key than the region has, it waits for the lease
// (wait.go). The lease may come too late: it takes a round trip to the coordinator, and Envoy
// waits 20 ms for an answer. With on_cold_start: admit, the request does not wait. It is admitted, and its cost
// is charged at once. The bucket is below zero until the lease and the refill have paid for it.
//
// The overdraft is at most the limit's global burst B, less the region's own burst. With B = 100 and a standing share
// of 30, the bucket may fall to -70. So a region admits at most B at once and owes at most B, and n regions admit at
// most
//
//	B + R*W + n*B
//
// in any time W. A region that owes tokens admits only further overdrafts within the same bound. So
// in the long run the regions admit no more than the rate R.
//
// The store has no operation for overdrafts. The request is sent again as a late cost (bucket.Ask.Settle), with the
// overdraft as its maximum debt. If concurrent requests have used up the overdraft meanwhile, the store charges only a
// part. The request is then denied, and that part is refunded.

// maxOverdraft returns how far below zero the bucket of a denied item may fall. It returns 0 if the item is not
// eligible for an overdraft, or if its cost would not fit even then.
func maxOverdraft(it *item) quota.Tokens {
	if it.limit.OnColdStart != rules.OnColdStartAdmit || !it.prospect.FirstLease || it.ask.Cost <= 0 {
		return 0
	}
	maxDebt := max(it.limit.Burst-it.v.Capacity.Burst, it.ask.Debt)
	if it.v.Level-it.ask.Cost < -maxDebt {
		return 0
	}
	return maxDebt
}

// mayOverdraw reports whether every limit that denies the request would admit it with an overdraft.
func (t *task) mayOverdraw() bool {
	stillDenies := func(it *item) bool { return it.count.early != "" || it.over() && maxOverdraft(it) == 0 }
	return !slices.ContainsFunc(t.enforced.items, stillDenies)
}

// overdraw is the stage that retries a denied request, with an overdraft for each limit that denied it.
func (t *task) overdraw(ctx context.Context) stage {
	g := &t.enforced
	before := map[*item]*question{}
	for _, it := range g.items {
		if it.over() {
			q := *it.question
			q.ask.Settle, q.ask.Debt = true, maxOverdraft(it)
			if !t.inShadow {
				q.treatment = usage.Capped
			}
			before[it], it.question = it.question, &q
		}
	}
	t.askAgain(g)
	_, t.err = t.chargeOrDeny(ctx, g)
	charged := chargedItems(g)
	// Restore the original asks. An uncharged rest means that the overdraft did not cover the cost, so the item denies.
	for it, q := range before {
		if it.question = q; it.v.Uncharged > 0 {
			it.state, it.v.Uncharged, it.prospect.Coming, it.count.charged = short, 0, true, false
		} else if !it.over() {
			it.state = onOverdraft
		}
	}
	if t.err != nil {
		return stageDiagnose
	}
	if !t.over() { // another alternative has room
		charged = slices.DeleteFunc(charged, func(it item) bool { return !it.count.quotaGroup.isUsedUp() })
	}
	t.refundCharged(ctx, charged)
	for _, c := range g.counts {
		if len(charged) > 0 && (t.over() || c.quotaGroup.isUsedUp()) {
			c.charged = false
		}
	}
	t.observe(g, false)
	return stageShadow
}

// chargedItems returns a snapshot of the items of a group that were charged fully or in part.
func chargedItems(g *group) (all []item) {
	for _, it := range g.items {
		if it.count.charged && it.v.Uncharged < it.ask.Cost {
			all = append(all, *it)
		}
	}
	return all
}

// refundCharged reverses the charges of a request that is denied after all, even if its caller has cancelled.
func (t *task) refundCharged(ctx context.Context, charged []item) {
	var refunds step
	for i := range charged {
		it := &charged[i]
		if it.paidRemotely || t.undo(it) { // a payment must never enter a bucket
			continue
		}
		refund := *it.question
		refund.ask.Cost = it.v.Uncharged - it.ask.Cost
		refund.ask.Settle = false
		refunds.add(it, &refund)
	}
	if len(refunds.items) == 0 {
		return
	}
	if _, err := t.send(context.WithoutCancel(ctx), &refunds); err != nil {
		t.e.cfg.Failed(err)
	}
}
