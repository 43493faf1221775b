package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Some accounts do not track their own billing period: those that have never had fixed windows, and all accounts before
// cluster version 5. Their period is "shared": it is the window of the limit's calendar, and its amounts are derived
// from the usage counter.

// closeIdle is called when a limit begins to apply to an account. It moves usage from before the limit's current window
// into a closed period, so that it is invoiced but does not count against that window.
func (newestVersion) closeIdle(t *accountContext, a *account) []Event {
	return a.closeShared(t, rules.Window{})
}

// closeShared closes the shared period w, unless the account has changed in the current window. If w is zero or the
// usage predates it, the real period is unknown. It is then taken to last from the account's last change to the start
// of the next known window.
func (a *account) closeShared(t *accountContext, w rules.Window) (events []Event) {
	present := t.calendars.present(a.limit)
	p := a.sharedPeriod(w, a.used)
	isEmpty := p.Charged == 0 && a.used == 0
	if a.at >= present.Start || w.IsZero() && isEmpty {
		return nil
	}
	usedEarlier := a.used > 0 && a.at < w.Start
	if w.IsZero() || usedEarlier {
		p.Window = rules.Window{Start: a.at - a.at%quota.Second, End: cmp.Or(w.Start, present.Start)}
	}
	a.used = 0
	c := a.ensureCustomer()
	p = t.version.withClosingBalance(a, p)
	p = t.version.withLimitName(a, p)
	c.keep(a.retained(t, p))
	c.forgetEvents()
	if c.Record != nil || p.Charged != 0 && t.version.announcesEnd(t, a) {
		events = append(events, Event{Period: p, Balance: c.Balance, IsMeter: t.version.endsAsMeter(a)})
	}
	charged := slices.ContainsFunc(c.Closed, func(p Period) bool { return p.Charged != 0 })
	if c.Record == nil && !charged && len(c.Former) == 0 {
		a.customer = nil
	}
	return events
}

// sharedPeriod builds the Period for window w of an account without its own, given the usage that counts against the
// limit. The invoice (Charged) also has what the prepaid balance has paid, and what a reset has cleared (Waived).
func (a *account) sharedPeriod(w rules.Window, used quota.Tokens) Period {
	c := a.customerOrZero()
	charged := a.sums.add(a.sums.add(used, c.Paid), c.Waived)
	return withCarry(Period{Window: w, Limit: a.capacity().Burst, Charged: charged, Paid: c.Paid})
}
