package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An account is one customer's usage and money under one budget. The files account*.go have all of it, and know nothing
// of keys, shards, regions or the log. These operations change it. Each takes the moment at which it happens, and
// returns the events that it causes:
//
//	advance  closes the periods that have ended, and frees what has refilled   (below)
//	charge   bills a cost: first to the limit, then to the balance             (account_charge.go)
//	refund   takes a cost back, from the period that was charged with it       (account_refund.go)
//	amend    changes the customer's record: own limit, anchor, top-up, renewal (account_amend.go)
//
// Three amounts are easy to confuse. A customer with a limit of 1,000 and a top-up of 500 who spends 1,200 has used
// 1,000, the balance has paid 200, and the period has charged 1,200. A reset (forgive) clears only the first, and
// lets the thresholds have their events again.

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
	// edition is for the books: it tells them whether the last edit of the rules has reached the account.
	edition uint64
	// resumed is when a limit last began to count it. It only tells the planner to send hints, and is in no snapshot.
	resumed quota.Micros
}

// advance brings an account to the present. Charges, refunds and amendments begin with it.
func (a *account) advance(t *moment) []Event {
	events := a.rollOver(t)
	a.refill(t)
	return events
}

// startAt gives its first time to an account that was opened before the time was known.
func (a *account) startAt(t *moment, first quota.Micros) {
	a.at = first
	a.slots = nil
	a.setLimit(t, a.limit)
}

// forgive sets what an account has used to 0. Its period keeps the charges.
func (newestVersion) forgive(t *moment, a *account) []Event {
	events := a.rollOver(t)
	a.used = 0
	a.slots = nil
	a.at = t.now
	if a.customer != nil {
		a.customer.tell(0)
	}
	return events
}

// dropHistory drops the periods of an account without a record. The balance and the ids of top-ups stay.
func (a *account) dropHistory(t *moment) []Event {
	bought := Customer{Balance: a.customerOrZero().Balance, Former: a.customerOrZero().Former}
	a.customer = nil
	a.period = Running{}
	a.timeline = nil
	if bought.Balance != 0 || len(bought.Former) > 0 {
		a.customer = &bought
	}
	return a.rollOver(t)
}

// switchLimit gives an account a limit that renews in another way, or none.
func (a *account) switchLimit(t *moment, l *rules.Limit) (events []Event) {
	if a.hasPeriod() && a.limit != nil {
		a.period.Limit = a.capacity().Burst
	}
	if a.limit == nil {
		a.resumed = t.now
	}
	a.setLimit(t, l)
	if l != nil && !l.InFixedWindows() && !l.Prepaid() && a.period.IsZero() { // it would never end
		a.period = Running{}
		a.timeline = nil
	}
	if l != nil && !a.hasPeriod() {
		events = t.version.closeIdle(t, a)
	}
	return append(events, a.rollOver(t)...)
}

// keepUninvoiced is how long an account that no rule counts is kept for its closed periods.
const keepUninvoiced = 100 * 24 * 3600 * quota.Second

// keepIDs is how long an account is kept only for the ids of its top-ups.
const keepIDs = 400 * 24 * 3600 * quota.Second

// matters reports whether an account has something that a new one would lack, besides its count and such ids.
func (a *account) matters() bool {
	refusedInPeriod := a.period.End != 0 && a.customerOrZero().Refused != 0
	return a.period.Charged != 0 || refusedInPeriod || a.unplacedAt(never) > 0 || a.customerOrZero().matters()
}

// isSpare reports whether an account has nothing that must be kept.
func (a *account) isSpare(t *moment) bool {
	c := a.customerOrZero()
	age := t.now - a.at
	switch {
	case len(c.Former) > 0 && age < keepIDs, len(c.Waiting) > 0 && age < RefundWait:
		return false
	case a.limit != nil:
		return a.usedAt(t) == 0 && !a.matters()
	case c.Record != nil || c.Balance != 0:
		return false
	case a.period.Charged != 0: // its period is yet to be invoiced, also if no calendar ends it
		return false
	}
	return !a.matters() || age >= keepUninvoiced
}

// isBlank reports whether an account has nothing that a new one would lack.
func (a *account) isBlank() bool {
	return a.used == 0 && !a.matters() && len(a.customerOrZero().Former)+len(a.customerOrZero().Waiting) == 0
}

func (a *account) digest(k quota.Key) uint64 {
	h := digest(k, int64(a.chosen), int64(a.used), int64(a.at))
	for _, s := range a.slots {
		h = mix(mix(h, int64(s.At)), int64(s.Tokens))
	}
	for _, s := range a.timeline {
		h = digest("made", int64(h), int64(s.From), int64(s.To), int64(s.Net))
	}
	h = later(h, int64(a.chosenAt))
	if a.customer != nil {
		h = a.customer.digest(h)
	}
	if a.hasPeriod() {
		h = mix(a.period.digest(h), int64(a.period.Calendar))
	}
	return h
}
