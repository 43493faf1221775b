package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Before quota.InvoiceVersion, the period of an account is the window of its calendar. It is closed for all accounts at
// once, when the next one is named. This file serves such clusters and their logs, and gets nothing new.

// closeWindows closes the periods of some calendars, which had these windows until now. A calendar that is new had the
// zero Window.
func (b *Books) closeWindows(ended map[rules.Calendar]rules.Window) {
	if len(ended) == 0 || !b.hasCustomers() || b.hasInvoices() {
		return
	}
	for _, w := range ended {
		if w.IsZero() || b.now-w.End <= silentAfter {
			continue
		}
		for _, r := range b.regions { // there was no leader to book anything
			b.absences = b.absences.with(Absence{At: w.End, Region: r.name})
		}
	}
	for i := range b.shards {
		for k, a := range b.shards[i].accounts {
			if a.limit == nil || a.used == 0 && a.customer == nil {
				continue
			}
			if w, ok := ended[a.limit.Calendar()]; ok {
				b.change(k, a, func() { b.closeShared(k, a, w) })
			}
		}
		b.publish() // a shard's events are sorted while they are in the processor's cache
	}
}

// closeShared closes the period of an account that has not changed in the present window. If that period is not known,
// because no rule has counted the account meanwhile, it is taken to last from the last change until the next window
// that is.
func (b *Books) closeShared(k quota.Key, a *account, w rules.Window) {
	present := b.calendars.present(a.limit)
	p := a.sharedPeriod(w, a.used)
	isEmpty := p.Charged == 0 && a.used == 0
	if a.at >= present.Start || w.IsZero() && isEmpty {
		return
	}
	usedEarlier := a.used > 0 && a.at < w.Start
	if w.IsZero() || usedEarlier {
		p.Window = rules.Window{Start: a.at - a.at%quota.Second, End: cmp.Or(w.Start, present.Start)}
	}
	a.used = 0
	c := a.own()
	c.keep(p)
	if c.Record != nil || p.Charged != 0 && a.notifies() {
		b.events.note(Event{Key: k, Period: p, Balance: c.Balance})
	}
	charged := slices.ContainsFunc(c.Closed, func(p Period) bool { return p.Charged != 0 })
	if c.Record == nil && !charged && len(c.Former) == 0 {
		a.customer = nil
	}
}

// sharedPeriod returns the present period of an account that has none of its own, of which so much counts against the
// limit.
func (a *account) sharedPeriod(w rules.Window, used quota.Tokens) Period {
	c := a.of()
	return Period{Window: w, Limit: a.capacity().Burst, Charged: add(add(used, c.Paid), c.Waived), Paid: c.Paid}
}

// waive keeps an amount for the invoice that does not count against the limit.
func (b *Books) waive(a *account, n quota.Tokens) {
	if n != 0 && b.hasCustomers() && a.inFixedWindows() && !a.hasPeriod() {
		a.own().Waived = add(a.own().Waived, n)
	}
}

// givePeriods makes the shared period of each account its own, when the cluster is upgraded.
func (b *Books) givePeriods() {
	for i := range b.shards {
		for k, a := range b.shards[i].accounts {
			if !b.needsPeriod(a) {
				continue
			}
			b.change(k, a, func() {
				a.used = b.used(a)
				a.beginPeriods(b.calendars.present(a.limit))
				if a.period.End != 0 {
					a.period.Calendar = a.calendar()
				}
			})
		}
	}
}
