package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An account has no period of its own until a limit with fixed windows counts it. What it has used until then belongs
// to a window of that limit's calendar.

// closeIdle closes what an account has used before the present window of a limit that begins to count it.
func (newestVersion) closeIdle(t *moment, a *account) []Event {
	return a.closeShared(t, rules.Window{})
}

// closeShared closes the period of an account that has not changed in the present window. If that period is not known,
// because no rule has counted the account meanwhile, it is taken to last from the last change until the next window
// that is.
func (a *account) closeShared(t *moment, w rules.Window) (events []Event) {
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
	c.keep(p)
	c.forgetEvents()
	if c.Record != nil || p.Charged != 0 && a.notifies() {
		events = append(events, Event{Period: p, Balance: c.Balance})
	}
	charged := slices.ContainsFunc(c.Closed, func(p Period) bool { return p.Charged != 0 })
	if c.Record == nil && !charged && len(c.Former) == 0 {
		a.customer = nil
	}
	return events
}

// sharedPeriod returns the present period of an account that has none of its own, of which so much counts against the
// limit.
func (a *account) sharedPeriod(w rules.Window, used quota.Tokens) Period {
	c := a.customerOrZero()
	return Period{Window: w, Limit: a.capacity().Burst, Charged: add(add(used, c.Paid), c.Waived), Paid: c.Paid}
}
