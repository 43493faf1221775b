package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file says what each algorithm has used and left (R10). The periods of fixed windows are in period.go.

// account is what a customer has used. It knows no regions.
type account struct {
	// limit counts the key. It follows from the rules, and is nil while none counts it. Then nothing refills, so a rule
	// that comes back finds what is used. Reported charges still count, and the period still ends.
	limit  *rules.Limit
	chosen quota.Tokens // as in Entry; unless it is 0, it takes the place of the limit's number
	// chosenAt is when the request was made that has chosen.
	chosenAt quota.Micros
	used     quota.Tokens // counts against the limit at the time at; never below 0
	at       quota.Micros // when used was last brought up to date
	slots    []Slot       // of a sliding window, the oldest first; their sum is used
	// customer is nil for most accounts. What its balance pays is not in used.
	customer *Customer
	// period has what is charged since the last one has closed.
	period Running
	// timeline has when the charges and refunds of all its periods were made, the oldest first.
	timeline []Stretch
	// edition is Books.edition, unless the account is behind.
	edition uint64
	// resumed is when a limit last began to count it. It only tells the planner to send hints, and is in no snapshot.
	resumed quota.Micros
}

// Slot is what was booked of a sliding window, at the time of its last booking.
type Slot struct {
	At     quota.Micros
	Tokens quota.Tokens
}

// slotsPerWindow bounds the slots of an account. Bookings in the same part of a window share a slot, and are free with the last one.
const slotsPerWindow = 64

// longest bounds the times in hints.
const longest = 20 * 365 * 24 * 3600 * quota.Second

// capacity returns the account's limit in numbers.
func (a *account) capacity() quota.Capacity {
	n := a.ownLimit()
	switch {
	case a.limit == nil:
		return quota.Capacity{}
	case n != None && a.limit.Rate.Tokens != 0 && a.limit.Rate.Tokens != a.limit.Burst:
		return a.limit.ForCustomer(n).Capacity
	case n != None:
	case a.chosen == 0 || !a.limit.Chosen():
		return a.limit.Capacity
	default:
		n = a.chosen
	}
	return quota.Capacity{Rate: quota.Rate{Tokens: n, Per: a.limit.Rate.Per}, Burst: n}
}

// used returns what an account has used now.
func (b *Books) used(a *account) quota.Tokens {
	switch {
	case a.used == 0:
		return 0
	case a.hasPeriod() && (a.limit == nil || a.limit.InFixedWindows()):
		if b.hasEnded(a) {
			return 0
		}
		return a.used
	case a.limit == nil:
		return a.used
	case a.limit.Algorithm == rules.FixedWindow:
		if a.at < b.calendars.present(a.limit).Start {
			return 0
		}
		return a.used
	case a.limit.Algorithm == rules.SlidingWindow:
		used := a.used
		for _, s := range a.slots[:b.expired(a)] {
			used -= s.Tokens
		}
		return used
	}
	level, _ := quota.Capacity{Rate: a.capacity().Rate}.Refill(-a.used, b.now-a.at)
	return -level
}

// expired returns how many slots have left the sliding window.
func (b *Books) expired(a *account) (n int) {
	for n < len(a.slots) && a.slots[n].At+a.limit.Window <= b.now {
		n++
	}
	return n
}

// left returns what is left of an account's limit and balance. It is below 0 after late costs, or if the limit was lowered.
func (b *Books) left(a *account) quota.Tokens {
	return leftOf(a.capacity().Burst, b.used(a), a.of().Balance)
}

// settle moves an account that is rolled to the present.
func (b *Books) settle(a *account) {
	a.used = b.used(a)
	a.at = b.now
	if a.limit != nil && len(a.slots) > 0 {
		a.slots = slices.Delete(a.slots, 0, b.expired(a))
	}
}

// use counts an amount against the limit of a settled account. It returns by how much that has changed what is used,
// which never falls below 0.
func (b *Books) use(a *account, amount quota.Tokens) (change quota.Tokens) {
	used := max(0, add(a.used, amount))
	change = used - a.used
	a.used = used
	if a.limit == nil || a.limit.Window == 0 {
		a.slots = nil
	} else {
		b.useSlots(a, change)
	}
	return change
}

func (b *Books) useSlots(a *account, change quota.Tokens) {
	part := a.limit.Window / slotsPerWindow
	last := len(a.slots) - 1
	sharesLast := last >= 0 && a.slots[last].At/part == b.now/part
	if change > 0 && sharesLast {
		a.slots[last] = Slot{b.now, a.slots[last].Tokens + change}
	} else if change > 0 {
		a.slots = append(a.slots, Slot{b.now, change})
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

// count gives an account another limit. What is used stays. The time until now has passed by the old limit, so a mistyped rate
// counts only while it is in force.
func (b *Books) count(a *account, l *rules.Limit) {
	if a.limit != nil && (l == nil || !a.limit.RenewsLike(l)) {
		b.settle(a)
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

// hint returns what regions should know of an account, which may be nil.
func (b *Books) hint(k quota.Key, a *account) Hint {
	if a == nil || a.limit == nil {
		return Hint{Key: k}
	}
	a = b.rolled(a)
	h := Hint{Key: k, Terms: b.terms(a)}
	h.Used = h.Terms.Total(a.capacity().Burst) - b.left(a)
	if h.Used <= 0 {
		return Hint{Key: k, Terms: h.Terms}
	}
	if a.of().Balance < 0 { // only a top-up pays it back
		h.Lasts = longest
		h.Next = longest
		return h
	}
	switch a.limit.Algorithm {
	case rules.FixedWindow:
		h.Lasts = max(quota.Second, b.windowOf(a).End-b.now)
		h.Next = h.Lasts
	case rules.SlidingWindow:
		h.Next = a.slots[b.expired(a)].At + a.limit.Window - b.now
		h.Lasts = a.slots[len(a.slots)-1].At + a.limit.Window - b.now
	default:
		h.Lasts = longest
		refill := quota.Capacity{Rate: a.capacity().Rate}
		if lasts, ok := refill.TimeTo(-b.used(a), 0); ok {
			h.Lasts = min(lasts, longest)
		}
	}
	return h
}
