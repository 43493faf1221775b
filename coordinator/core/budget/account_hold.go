package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The estimate of a running call is a hold. It lowers what the customer has left, and nothing else: no balance pays it,
// and no period, invoice or threshold has it. The settlement releases it, and charges the actual cost. A hold whose
// call has crashed expires (holds.go).
//
// An account keeps one sum for each time of expiry, and nothing of single reservations. Agents round these times, so
// there are few.

// Hold is the sum of the holds that expire between two Unix times, less their releases. It is negative if a release has
// overtaken its hold.
type Hold struct {
	// From is Until, unless sums were merged.
	From, Until quota.Micros
	Tokens      quota.Tokens
}

// keptHolds bounds the sums of an account. They pile up only while a region is unreachable, so that none can expire.
const keptHolds = 16

func (h Hold) invalid() bool {
	return h.From <= 0 || h.From > h.Until || usage.IsOutside(-quota.MaxTokens, h.Tokens)
}

// hold books an entry of holds and releases.
func (a *account) hold(t *accountContext, e usage.Entry) []Event {
	events := a.prepare(t, a.withoutOtherPlan(e))
	a.notePlan(t, e)
	switch {
	case e.Until != usage.OldestHolds:
		a.addHold(e.Until, e.Net)
		a.noteHeldLimit(t, e)
	case e.Net < 0:
		unreleased := a.releaseOldest(-e.Net)
		if unreleased > 0 && !a.period.HasStatement { // the estimate may have been charged, before the upgrade
			a.placeRefund(t, e.Made, unreleased)
		}
	case len(a.holds) > 0: // it undoes a release that was sent twice, and has taken the holds of other calls
		a.addHold(a.holds[0].Until, e.Net)
	}
	return events
}

func (a *account) addHold(until quota.Micros, net quota.Tokens) {
	byUntil := func(h Hold, until quota.Micros) int { return cmp.Compare(h.Until, until) }
	i, _ := slices.BinarySearchFunc(a.holds, until, byUntil)
	if i == len(a.holds) || until < a.holds[i].From {
		a.holds = slices.Insert(a.holds, i, Hold{From: until, Until: until})
	}
	a.holds[i].Tokens = usage.Add(a.holds[i].Tokens, net)
	a.dropHolds(func(h Hold) bool { return h.Tokens == 0 })
	if len(a.holds) > keptHolds {
		a.holds[1].From = a.holds[0].From
		a.holds[1].Tokens = usage.Add(max(0, a.holds[0].Tokens), max(0, a.holds[1].Tokens))
		a.holds = a.holds[1:]
	}
}

// releaseOldest takes an amount off the holds that expire first, and returns the part that they lack.
func (a *account) releaseOldest(amount quota.Tokens) (unreleased quota.Tokens) {
	for i := range a.holds {
		released := max(0, min(amount, a.holds[i].Tokens))
		a.holds[i].Tokens -= released
		amount -= released
	}
	a.dropHolds(func(h Hold) bool { return h.Tokens == 0 })
	return amount
}

func (a *account) dropHolds(isDropped func(Hold) bool) {
	a.holds = slices.DeleteFunc(a.holds, isDropped)
	if len(a.holds) == 0 {
		a.holds = nil
	}
}

// firstExpiry returns when the first of an account's holds expires, or never.
func (a *account) firstExpiry() quota.Micros {
	if len(a.holds) == 0 {
		return never
	}
	return a.holds[0].Until
}

// heldAt returns what is held of an account now.
func (a *account) heldAt(t *accountContext) quota.Tokens {
	held := a.doubtfulAt(t)
	for _, h := range a.holds {
		held = usage.Add(held, max(0, h.Tokens))
	}
	return held
}

// doubtfulAt returns the late usage that a strict budget holds (account_late.go).
func (a *account) doubtfulAt(t *accountContext) quota.Tokens {
	c := a.customerOrZero()
	if c.Doubtful == 0 || a.periodHasEnded(t) {
		return 0
	}
	return min(c.Doubtful, c.coveredIn(a.period.Start)) // a refund may have lowered the latter
}

// withHolds returns the usage and the balance that the account would have now, if what is held were charged under a
// plan.
func (a *account) withHolds(t *accountContext, chosen quota.Tokens) (used, balance quota.Tokens) {
	used = a.usedAt(t)
	balance = a.customerOrZero().Balance
	held := a.heldAt(t)
	if held == 0 {
		return used, balance
	}
	part := a.balancePart(chosen, used, held)
	return usage.Add(used, held-part), usage.Add(balance, -part)
}

// isInUse reports whether an account has usage or holds, whether its limit or its balance covers them.
func (a *account) isInUse() bool { return a.used+a.customerOrZero().Paid > 0 || len(a.holds) > 0 }
