package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file summarises an account as a Hint. Regions cache hints to report the remaining quota and its reset time, and
// to decide local-first budgets, without asking the leader.

// longest caps the durations in hints, and stands for "does not expire".
const longest = 20 * 365 * 24 * 3600 * quota.Second

// hint returns the account's usage, and how long the limit's algorithm takes to free it. For a nil account, or one
// without a rule, the hint is empty, which means no usage.
func (a *account) hint(t *accountContext, k quota.Key) usage.Hint {
	if a == nil || a.limit == nil {
		return usage.Hint{Key: k}
	}
	a = a.rolledOver(t)
	h := usage.Hint{Key: k, Terms: a.terms(t)}
	h.Used = a.hintedUsage(t, h.Terms)
	if len(a.holds) > 0 && t.version.tellsHoldsApart() {
		h.Held = max(0, usage.Add(a.leftWithoutHolds(t), -a.leftAt(t)))
	}
	if h.Used <= 0 {
		h.Used = 0
		admitsByBalance := a.isPrepaid() && a.limit.IsLocalFirstBudget() && a.customerOrZero().Record != nil
		if admitsByBalance || h.Held > 0 {
			h.Lasts = longest // so that a balance that is spent or held differs from a missing hint
		}
		return h
	}
	// Only a top-up pays a debt back, and only a release or its expiry frees a hold.
	if a.customerOrZero().Balance < 0 || !a.inFixedWindows() && a.heldAt(t) > 0 {
		h.Lasts = longest
		h.Next = longest
		return h
	}
	switch a.limit.Algorithm {
	case rules.FixedWindow:
		h.Lasts = max(quota.Second, a.presentWindow(t).End-t.now)
		h.Next = h.Lasts
	case rules.SlidingWindow:
		h.Next = a.slots[a.expiredSlots(t)].At + a.limit.Window - t.now
		h.Lasts = a.slots[len(a.slots)-1].At + a.limit.Window - t.now
	default:
		h.Lasts = longest
		refill := quota.Capacity{Rate: a.capacity().Rate}
		if lasts, ok := refill.TimeTo(-a.usedAt(t), 0); ok {
			h.Lasts = min(lasts, longest)
		}
	}
	return h
}

// hintedUsage returns Hint.Used. A balance below 0 counts as usage.
func (a *account) hintedUsage(t *accountContext, terms usage.Terms) quota.Tokens {
	used, balance := a.withHolds(t, a.chosen)
	debt := max(0, -balance)
	used = usage.Add(used, debt)
	used = usage.Add(used, a.claimedRefunds(t))
	// Usually the region leaves out the usage above the plan, because its next request may have a larger plan or newer
	// rules. A prepaid budget has no plan.
	if a.isPrepaid() {
		used -= terms.AbovePlan(a.capacity().Burst, used)
	}
	return used
}

// claimedRefunds returns how much of the next refunds reversed top-ups can take, once a local-first plan is spent. A
// region lets the customer spend a refund before it is booked, so the hint counts the claim as usage. Being above the
// plan, that takes nothing of a later top-up.
func (a *account) claimedRefunds(t *accountContext) (claimed quota.Tokens) {
	c := a.customerOrZero()
	if len(c.Missing) == 0 || !a.limit.IsLocalFirstBudget() || a.isPrepaid() || a.usedAt(t) < a.capacity().Burst {
		return 0
	}
	for _, p := range c.Missing {
		claimed = usage.Add(claimed, p.Tokens)
	}
	return min(claimed, c.Paid)
}

// terms returns the customer's settings that regions need. The period is left out where they can derive it from the
// rule. Ended periods must have been closed first (rolledOver).
func (a *account) terms(t *accountContext) (terms usage.Terms) {
	if a.customerOrZero().Record == nil && a.inherited != nil && !a.hintsInheritedDate() {
		return terms
	}
	_, balance := a.withHolds(t, a.chosen)
	terms.Balance = max(0, min(balance, quota.MaxTokens))
	if a.limit.TakesAnchor() {
		terms.Anchor = a.anchor().Date
	}
	if n := a.ownLimit(); n != usage.None {
		terms.Own = true
		terms.Limit = n
		terms.Burst = a.capacity().Burst
	}
	hasTerms := a.customerOrZero().Record != nil || a.inherited != nil
	if !hasTerms || !a.inFixedWindows() || a.period.End == 0 {
		return terms
	}
	storesNeedIt := terms.Anchor != 0 && a.limit.IsLocalFirstBudget() // to tell which refunds free quota
	if storesNeedIt || a.anchor().Time != 0 || a.period.Window != t.calendars.present(a.limit) {
		terms.Period = a.period.Window
	}
	return terms
}
