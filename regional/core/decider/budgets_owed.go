package decider

import (
	"context"
	"errors"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// chargeOwed runs before the response. It charges budgets what they must count although no store call has admitted it:
// a request that shadow mode serves, a spent cost, or the remainder of a denied cost.
func (t *task) chargeOwed(ctx context.Context) {
	var s step
	var denials []allowance.Outcome
	for i := range t.items {
		switch it := &t.items[i]; {
		case t.isOwedAtSettlement(it):
			it.count.billed = t.serves(it)
		case t.billsShadow(it) && it.needsCaller() && errors.Is(ctx.Err(), context.Canceled): // nothing is served
		case t.isOwed(it):
			late := it.owing(true)
			s.add(it, &late)
			denials = append(denials, it.account.Outcome)
		}
	}
	if len(s.items) == 0 {
		return
	}
	t.chargeLate(ctx, &s)
	for i, b := range s.budgets {
		it := b.item
		if it.account.shadow {
			it.count.billed = t.serves(it)
			continue
		}
		// The response gives the reason of the denial, and what is left after this charge.
		denials[i].Used += b.ask.Cost - b.verdict.Uncharged
		denials[i].Room -= b.ask.Cost - b.verdict.Uncharged
		it.account.Outcome = denials[i]
		it.v.Uncharged = b.verdict.Uncharged
	}
}

// isOwed reports whether chargeOwed must charge an item. Meters are left to chargeMeters.
func (t *task) isOwed(it *item) bool {
	switch c := it.count; {
	case !it.budget || c.meter || c.charged || it.ask.Cost == 0:
		return false
	// if it was removed while the request waited, most of the cost is charged already
	case c.early == enforce.UnknownRegion:
		return it.isRemainder
	case t.billsShadow(it):
		return t.isBillable(it)
	case c.early == enforce.ZeroLimit:
		return it.after && it.limit != c.earlyBy
	}
	return it.isRemainder || it.after
}

// isOwedAtSettlement reports whether an item is a reservation of 0 that a shadow budget has not admitted. There is
// nothing to charge yet, but the reservation must name the account.
func (t *task) isOwedAtSettlement(it *item) bool {
	if !t.req.Reserves || it.ask.Cost != 0 || it.count.charged || it.count.early == enforce.UnknownRegion {
		return false
	}
	return t.billsShadow(it)
}

// chargeLate sends late costs of budgets to the store. If that is unavailable, the in-memory fallback records them.
func (t *task) chargeLate(ctx context.Context, s *step) {
	t.path = slowPath
	if !t.degraded && t.err == nil {
		_, err := t.send(context.WithoutCancel(ctx), s)
		if err == nil {
			return
		}
		t.e.cfg.Failed(err)
	}
	now := quota.MicrosOf(t.now)
	for i := range s.budgets {
		b := &s.budgets[i]
		b.verdict = b.item.account.decideLocally(t.e.cfg.Clerk, now, &b.question, rules.OnStoreFailureLocal, true)
	}
}

// Shadow mode (dry run) serves requests that a limit would deny. The store charges nothing for a denial, but a budget
// must count all that is served, so that overage can be billed. A customer who is served 120 requests under a shadow
// budget of 100 has used 120: chargeOwed charges the last 20.

// billsShadow reports whether an item is a budget in shadow mode, for any reason.
func (t *task) billsShadow(it *item) bool {
	isShadow := it.count.rule.Shadow || t.inShadow
	return it.budget && isShadow && !it.count.meter
}

// serves reports whether the work that an item stands for will be done, going by the verdicts so far: the request is
// admitted, is more than a check, and has room in the item's quota group.
func (t *task) serves(it *item) bool {
	isAdmitted := t.inShadow || !t.over()
	return isAdmitted && !t.isCheckOnly() && !t.isSkipped(it)
}

// markShadows flags the request's accounts that are in shadow mode.
func (t *task) markShadows() {
	for i := range t.items {
		if it := &t.items[i]; t.billsShadow(it) {
			it.account.shadow = true
		}
	}
}
