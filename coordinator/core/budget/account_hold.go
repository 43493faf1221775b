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
// An account keeps one sum for each region and time of expiry, and nothing of single reservations. Agents round these
// times, so there are few.

// Hold is the sum of a region's holds that expire between two Unix times, less their releases. It is negative if a
// release has overtaken its hold.
type Hold struct {
	// From is Until, unless sums were merged.
	From, Until quota.Micros
	Tokens      quota.Tokens
	// Region is where the calls were reserved, and so where they are settled. It is empty in a sum that began before
	// cluster version 16, which can have the holds of any region.
	Region string
}

// keptHolds bounds the sums of an account for each region. They pile up only while they cannot expire (holds.go).
const keptHolds = 16

// tellsHoldsApart reports whether holds have a region, have a field in hints, and are left out of customer.refused.
func (newestVersion) tellsHoldsApart() bool { return true }

func (h Hold) mayBeOf(region string) bool { return h.Region == "" || h.Region == region }

func (h Hold) digest(previous uint64) uint64 {
	return digest("hold"+h.Region, int64(previous), int64(h.From), int64(h.Until), int64(h.Tokens))
}

func (h Hold) invalid() bool {
	return h.From <= 0 || h.From > h.Until || isNoSum(-maxSum, h.Tokens)
}

// hold books an entry of holds and releases.
func (a *account) hold(t *accountContext, e usage.Entry) []Event {
	events := a.prepare(t, a.withoutOtherPlan(e))
	if !t.version.outlastsPlan(a, e) {
		t.version.notePlan(t, a, e, 0)
	}
	switch {
	case e.Until == usage.Forfeit && t.version.tellsHoldsApart():
		a.forfeit(t, e)
		return append(events, a.checkThresholds(t)...)
	case e.Until != usage.OldestHolds:
		a.addHold(e.Region, e.Until, e.Net)
		a.noteHeldLimit(t, e)
	case e.Net < 0:
		unreleased := a.releaseOldest(e.Region, -e.Net)
		if unreleased > 0 && !a.period.HasStatement { // the estimate may have been charged, before the upgrade
			a.placeRefund(t, e.Made, unreleased)
		}
	case len(a.holds) > 0: // it undoes a release that was sent twice, and has taken the holds of other calls
		oldest := a.holds[max(0, slices.IndexFunc(a.holds, func(h Hold) bool { return h.mayBeOf(e.Region) }))]
		a.addHold(oldest.Region, oldest.Until, e.Net)
	}
	return events
}

// forfeit uses up a part of the limit without billing it. It takes at most what is left, and nothing of a later period.
func (a *account) forfeit(t *accountContext, e usage.Entry) {
	if a.hasPeriod() && e.Made < a.period.Start || t.version.isSparedForfeits(a) {
		return
	}
	left := a.capacity().Burst - a.usedAt(t)
	a.addUsage(t, max(0, min(e.Net, left)))
}

// isSparedForfeits reports whether a customer has a balance, which would pay for their next requests after a forfeit.
func (newestVersion) isSparedForfeits(a *account) bool { return a.customerOrZero().Balance > 0 }

func (a *account) addHold(region string, until quota.Micros, net quota.Tokens) {
	i := slices.IndexFunc(a.holds, func(h Hold) bool { return h.mayBeOf(region) && h.From <= until && until <= h.Until })
	if i < 0 {
		byUntil := func(h Hold, until quota.Micros) int { return cmp.Compare(h.Until, until) }
		i, _ = slices.BinarySearchFunc(a.holds, until, byUntil)
		a.holds = slices.Insert(a.holds, i, Hold{From: until, Until: until, Region: region})
	}
	a.holds[i].Tokens = a.sums.add(a.holds[i].Tokens, net)
	a.dropHolds(func(h Hold) bool { return h.Tokens == 0 })
	a.boundHolds(region)
}

// boundHolds merges a region's two oldest sums, if it has more than keptHolds.
func (a *account) boundHolds(region string) {
	if len(a.holds) <= keptHolds {
		return
	}
	var sums []int
	for i, h := range a.holds {
		if h.Region == region {
			sums = append(sums, i)
		}
	}
	if len(sums) <= keptHolds {
		return
	}
	oldest := a.holds[sums[0]]
	next := &a.holds[sums[1]]
	next.From = oldest.From
	next.Tokens = a.sums.add(max(0, oldest.Tokens), max(0, next.Tokens))
	a.holds = slices.Delete(a.holds, sums[0], sums[0]+1)
}

// releaseOldest takes an amount off the holds that expire first, and returns the part that they lack. It begins with
// those of the region that releases it.
func (a *account) releaseOldest(region string, amount quota.Tokens) (unreleased quota.Tokens) {
	for _, own := range []bool{true, false} {
		for i := range a.holds {
			if h := &a.holds[i]; h.mayBeOf(region) == own {
				released := max(0, min(amount, h.Tokens))
				h.Tokens -= released
				amount -= released
			}
		}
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
		held = a.sums.add(held, max(0, h.Tokens))
	}
	return held
}

// doubtfulAt returns the late usage that a strict budget holds (account_late.go).
func (a *account) doubtfulAt(t *accountContext) quota.Tokens {
	c := a.customerOrZero()
	if c.Doubtful == 0 || a.periodHasEnded(t) {
		return 0
	}
	return min(c.Doubtful, c.coveredIn(a.sums, a.period.Start)) // a refund may have lowered the latter
}

// withHolds returns the usage and the balance that the account would have now, if what is held were charged under a
// plan.
func (a *account) withHolds(t *accountContext, chosen quota.Tokens) (used, balance quota.Tokens) {
	return a.ifCharged(t, chosen, a.heldAt(t))
}

// leftWithoutHolds is leftAt, if all running calls were settled at no cost.
func (a *account) leftWithoutHolds(t *accountContext) quota.Tokens {
	used, balance := a.ifCharged(t, a.chosen, a.doubtfulAt(t))
	return leftOf(a.capacity().Burst, used, balance)
}

// ifCharged returns the usage and the balance that the account would have now, if an amount were charged under a plan.
func (a *account) ifCharged(t *accountContext, chosen, held quota.Tokens) (used, balance quota.Tokens) {
	used = a.usedAt(t)
	balance = a.customerOrZero().Balance
	if held == 0 {
		return used, balance
	}
	part := a.balancePart(chosen, used, held)
	return usage.Add(used, held-part), usage.Add(balance, -part)
}

// isInUse reports whether an account has usage or holds, whether its limit or its balance covers them.
func (a *account) isInUse() bool { return a.used+a.customerOrZero().Paid > 0 || len(a.holds) > 0 }
