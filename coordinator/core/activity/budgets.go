package activity

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// The regions report no demand for budgets. What they have admitted is in their bookings, and what they have denied in the
// activity of their agents. What is used is read from the books.

// bookingCovers is about how long a region collects what it books at once.
const bookingCovers = quota.Second

// Booked takes the bookings of a region after they were posted to the books.
func (l *Log) Booked(now quota.Micros, led *ledger.Ledger, region string, bookings []budget.Booking) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.region(now, region)
	for _, bk := range bookings {
		if len(bk.Entries) == 0 || r.booked[bk.Shard] == bk.ID { // two agents can send the same batch
			continue
		}
		r.booked[bk.Shard] = bk.ID
		for one, used := range led.Books().UsagesOf(bk.Entries) {
			if used.Counted == nil || led.Books().IsErased(one.Key) {
				continue
			}
			u := quota.Usage{Key: one.Key, Admitted: max(0, one.Net), Level: used.Left(), Burst: used.Limit}
			if e := l.usage(now, bookingCovers, sender{region: region}, &u); e != nil {
				e.take(led.Current().Rules(), used) // it need not wait for the next Tick
				e.score(now)
			}
		}
	}
}

// denials takes what an agent has denied of budgets in a window that ends now.
func (l *Log) denials(now, window quota.Micros, from sender, all []quota.BudgetDenials) {
	for _, d := range all {
		l.usage(now, window, from, &quota.Usage{Key: d.Key, Denied: d.Tokens})
	}
}

// readBudget is read for a budget. It reports whether the key is that of one. books is nil in a cluster without budgets.
func (e *entry) readBudget(books *budget.Books, set *rules.Set, regions []string) bool {
	var used budget.Usage
	if books != nil {
		used = books.Usage(e.key)
	}
	if e.facts = (facts{}); used.Counted == nil {
		return false
	}
	e.take(set, used)
	e.keepPlaces(regions)
	for _, name := range regions {
		p := e.place(name)
		p.part, p.own = 0, 0
		p.allowance, _ = books.Allowance(name, e.key)
	}
	return true
}

// take notes what is booked of a budget. Holds count as spent, because they deny requests alike.
func (e *entry) take(set *rules.Set, u budget.Usage) {
	limit, spent := u.Limit, u.Used+u.Held-u.HeldOfBalance
	r := u.Customer.Record
	if r != nil && u.Counted.Prepaid() { // its limit is the balance after the last top-up
		limit, spent = max(0, r.Funded), max(0, r.Funded-u.Customer.Balance+u.Held)
	}
	if u.Counted.IsMeter() { // it has no limit to be near to
		spent = 0
	}
	if e.budget.Counted != u.Counted || e.budget.Limit != u.Limit || e.budget.Customer.Record != r {
		e.rule, _ = set.BudgetOf(u.Key)
		if e.limit = u.Counted; e.limit.Chosen() || r != nil {
			chosen := *u.Counted
			chosen.Burst, chosen.RequestsPerUnit = limit, uint32(min(limit/quota.Token, quota.MaxWhole))
			if chosen.Algorithm != rules.FixedWindow && chosen.Window == 0 {
				chosen.Rate.Tokens = limit
			}
			e.limit = &chosen
		}
	}
	e.budget, e.spent = u, spent
}
