package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file implements the limit algorithms of an account. They differ in how time frees usage: a fixed window frees
// all of it at its end, a sliding window frees each booking one window later, and a token bucket frees it at a steady
// rate. That is computed on demand from the time of the last change, so idle accounts need no updates.

// Slot is the usage booked in one slice of a sliding window. At is the time of its last booking.
type Slot struct {
	At     quota.Micros
	Tokens quota.Tokens
}

// slotsPerWindow bounds the slots of an account. Bookings in the same slice share a slot, and expire with the last one.
// So a window of a day frees usage up to 22.5 minutes late, and never early.
const slotsPerWindow = 64

// capacity returns the rate and burst in effect for the account.
func (a *account) capacity() quota.Capacity { return a.capacityUnder(a.chosen) }

// capacityUnder is capacity under the plan limit chosen. A custom limit takes precedence over the plan's, and that over
// the rule's.
func (a *account) capacityUnder(chosen quota.Tokens) quota.Capacity {
	n := a.ownLimit()
	switch {
	case a.limit == nil:
		return quota.Capacity{}
	case n != usage.None && a.limit.Rate.Tokens != 0 && a.limit.Rate.Tokens != a.limit.Burst:
		return a.limit.ForCustomer(n).Capacity
	case n != usage.None:
	case chosen == 0 && a.planID == 0, !a.limit.Chosen():
		return a.limit.Capacity
	default:
		n = chosen
	}
	return quota.Capacity{Rate: quota.Rate{Tokens: n, Per: a.limit.Rate.Per}, Burst: n}
}

// usedAt returns what an account has used now.
func (a *account) usedAt(t *accountContext) quota.Tokens {
	switch {
	case a.used == 0:
		return 0
	case a.hasPeriod() && (a.limit == nil || a.limit.InFixedWindows()):
		if a.periodHasEnded(t) && t.version.endFreesUsage(a) {
			return 0
		}
		return a.used
	case a.limit == nil:
		return a.used
	case a.limit.Algorithm == rules.FixedWindow:
		if a.at < t.calendars.present(a.limit).Start {
			return 0
		}
		return a.used
	case a.limit.Algorithm == rules.SlidingWindow:
		used := a.used
		for _, s := range a.slots[:a.expiredSlots(t)] {
			used -= s.Tokens
		}
		return used
	}
	return afterRefill(a.used, a.capacity().Rate, t.now-a.at)
}

// afterRefill returns the usage of a token bucket after some time.
func afterRefill(used quota.Tokens, rate quota.Rate, elapsed quota.Micros) quota.Tokens {
	if used > quota.MaxTokens && rate.Tokens > 0 && rate.Per > 0 { // one Refill frees no more than that
		periods := min(max(0, int64(elapsed/rate.Per)), int64(used/rate.Tokens))
		used -= quota.Tokens(periods) * rate.Tokens
		elapsed -= quota.Micros(periods) * rate.Per
	}
	level, _ := quota.Capacity{Rate: rate}.Refill(-used, elapsed)
	return -level
}

// expiredSlots returns how many slots have left the sliding window.
func (a *account) expiredSlots(t *accountContext) (n int) {
	for n < len(a.slots) && a.slots[n].At+a.limit.Window <= t.now {
		n++
	}
	return n
}

// leftAt returns what is left of an account's limit and balance. Late costs or a lowered limit take it below 0.
func (a *account) leftAt(t *accountContext) quota.Tokens {
	used, balance := a.withHolds(t, a.chosen)
	return leftOf(a.capacity().Burst, used, balance)
}

// refill frees what the limit's algorithm has given back since the account last changed. Call rollOver first.
func (a *account) refill(t *accountContext) {
	a.used = a.usedAt(t)
	a.at = t.now
	if a.limit != nil && len(a.slots) > 0 {
		a.slots = slices.Delete(a.slots, 0, a.expiredSlots(t))
	}
}

// addUsage adds amount to the usage, which stops at 0, and returns the actual change. Call advance first.
func (a *account) addUsage(t *accountContext, amount quota.Tokens) (change quota.Tokens) {
	used := max(0, a.sums.add(a.used, amount))
	change = used - a.used
	a.used = used
	if a.limit == nil || a.limit.Window == 0 {
		a.slots = nil
	} else {
		a.addToSlots(t, change)
	}
	return change
}

func (a *account) addToSlots(t *accountContext, change quota.Tokens) {
	part := a.limit.Window / slotsPerWindow
	last := len(a.slots) - 1
	sharesLast := last >= 0 && a.slots[last].At/part == t.now/part
	if change > 0 && sharesLast {
		a.slots[last] = Slot{t.now, a.slots[last].Tokens + change}
	} else if change > 0 {
		a.slots = append(a.slots, Slot{t.now, change})
	}
	for change < 0 { // a refund frees the newest slots
		s := &a.slots[len(a.slots)-1]
		freed := min(s.Tokens, -change)
		s.Tokens -= freed
		change += freed
		if s.Tokens == 0 {
			a.slots = a.slots[:len(a.slots)-1]
		}
	}
}

// setLimit replaces the limit, and keeps the usage. The elapsed time is refilled at the old rate first, so a mistyped
// rate has no retroactive effect.
func (a *account) setLimit(t *accountContext, l *rules.Limit) {
	if a.limit != nil && (l == nil || !a.limit.RenewsLike(l)) {
		a.refill(t)
	}
	a.limit = l
	switch {
	case l == nil:
	case l.Window == 0:
		a.slots = nil
	case len(a.slots) == 0 && a.used > 0:
		a.slots = []Slot{{a.at, a.used}}
	}
}

// servesOverage reports whether the account's present plan or budget has `overage: true`, or its plan is in shadow
// mode.
func (a *account) servesOverage() bool {
	if plan := a.statement.Newest; plan != nil {
		return plan.ServesOverage
	}
	return a.limit != nil && !a.limit.Chosen() && a.limit.ServesOverage()
}
