package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A refund can overtake its charge, which may be in the memory of another agent. Then it waits in the account, and
// is tried again after each charge. Until then, and for good after RefundWait, it is unplaced.
//
// A take-back removes a top-up from the balance. If open reservations hold a part of the top-up, it finds too little.
// The rest waits in the same way, for the refunds of reservations that were made before the take-back.

// RefundWait is how long a refund waits for its charge.
const RefundWait = 24 * 3600 * quota.Second

// keptPending bounds a list of Pending. Two that merge get the later times.
const keptPending = 16

// Pending is an amount that is to be taken off something that was made by some time.
type Pending struct {
	Made   quota.Micros `json:"made_us"`
	Tokens quota.Tokens `json:"tokens"`
	// Until is when a refund stops waiting. It is 0 for a take-back.
	Until quota.Micros `json:"until_us,omitempty"`
}

func (p Pending) invalid() bool { return outside(1, p.Tokens) || p.Made < 0 || p.Until < 0 }

// withPending returns a list that is sorted by Made with one more, in new memory.
func withPending(all []Pending, p Pending) []Pending {
	i, _ := slices.BinarySearchFunc(all, p, func(x, y Pending) int { return cmp.Compare(x.Made, y.Made) })
	all = slices.Insert(slices.Clone(all), i, p)
	if len(all) <= keptPending {
		return all
	}
	i = least(len(all)-1, func(i int) quota.Micros { return all[i+1].Made - all[i].Made })
	all[i+1].Tokens = add(all[i+1].Tokens, all[i].Tokens)
	all[i+1].Until = max(all[i+1].Until, all[i].Until)
	return slices.Delete(all, i, i+1)
}

// awaitCharge lets a refund wait, unless it is of nothing.
func (a *account) awaitCharge(refund Pending) {
	if refund.Tokens > 0 {
		a.ensureCustomer().Waiting = withPending(a.customerOrZero().Waiting, refund)
	}
}

// retryRefunds tries the refunds that wait, after a charge of some time. An account without periods has no timeline, so
// it goes by that time alone.
func (a *account) retryRefunds(t *moment, charged quota.Micros) {
	if len(a.customerOrZero().Waiting) == 0 {
		return
	}
	var left []Pending // copies of the customer share the list
	for _, p := range a.customer.Waiting {
		if a.hasPeriod() || charged <= p.Made {
			p.Tokens = a.placeRefund(t, p.Made, p.Tokens)
		}
		if p.Tokens > 0 {
			left = append(left, p)
		}
	}
	a.customer.Waiting = left
}

// expireRefunds ends the wait of the refunds whose time is over. They stay unplaced in the running period.
func (a *account) expireRefunds(now quota.Micros) {
	isOver := func(p Pending) bool { return p.Until <= now }
	c := a.customerOrZero()
	if !slices.ContainsFunc(c.Waiting, isOver) {
		return
	}
	c.Unplaced = a.unplacedAt(now)
	c.Waiting = slices.DeleteFunc(slices.Clone(c.Waiting), isOver)
}

// unplacedAt returns the refunds that have stopped waiting by some time, since the running period began.
func (a *account) unplacedAt(at quota.Micros) quota.Tokens {
	if !a.hasPeriod() {
		return 0
	}
	sum := a.customerOrZero().Unplaced
	for _, p := range a.customerOrZero().Waiting {
		if p.Until <= at {
			sum = add(sum, p.Tokens)
		}
	}
	return sum
}

// collectMissing is called when a refund has returned tokens to the balance. The waiting take-backs get them, if they
// were made after the refund's charge.
func (a *account) collectMissing(made quota.Micros, returned quota.Tokens) {
	c := a.customerOrZero()
	returned = min(returned, c.Balance) // an overdrawn balance comes first
	if len(c.Missing) == 0 || returned <= 0 {
		return
	}
	var left []Pending
	for _, p := range c.Missing {
		if made <= p.Made {
			taken := min(returned, p.Tokens)
			returned -= taken
			p.Tokens -= taken
			c.Balance -= taken
		}
		if p.Tokens > 0 {
			left = append(left, p)
		}
	}
	c.Missing = left
}
