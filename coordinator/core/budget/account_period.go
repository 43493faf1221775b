package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file maintains an account's billing periods. Each begins where the last one ends, so every charge is on exactly
// one invoice:
//
//	|── closed ──|── closed ──|── running ───────|
//	                          Start     now      End: the next boundary of the account's calendar
//
// A change of calendar (a new unit, time zone or billing date) moves only the end of the running period. Periods are
// closed lazily, when the account next changes or the leader rolls its shard over. Until then, readers get a copy in
// which the period is closed (rolledOver).

// Period is the time for which a customer gets one invoice. A running one has no End while no calendar gives it one.
type Period struct {
	rules.Window
	// Limit is the limit in effect at the end of the period.
	Limit quota.Tokens `json:"limit"`
	// Charged is all costs less their refunds. A reset does not lower it. Paid is the part that the prepaid balance has
	// covered. Beyond quota.MaxTokens they have a carry, so show TotalCharged and TotalPaid.
	Charged      quota.Tokens `json:"charged"`
	Paid         quota.Tokens `json:"paid,omitempty"`
	ChargedCarry int64        `json:"charged_carry,omitempty"`
	PaidCarry    int64        `json:"paid_carry,omitempty"`
	// Shortened says that a restore has lost what was used in a part of the period.
	Shortened bool `json:"shortened,omitempty"`
	// Unplaced is the refunds that have found no charge, and are not taken off Charged. A running period also shows those
	// that still wait.
	Unplaced quota.Tokens `json:"unplaced,omitempty"`
	// Latest is the latest request time among charges that were dated in the future, because an agent's clock was ahead.
	// It lets their refunds find this period. It is usually 0.
	Latest quota.Micros `json:"latest_us,omitempty"`
	// Overdrawn is the part of Paid that the balance lacked at its end. The next top-up repays it.
	Overdrawn quota.Tokens `json:"overdrawn,omitempty"`
	// Imported is the usage that an import has brought into the period. It counted against the limit, and is not in
	// Charged. A reset does not lower it.
	Imported quota.Tokens `json:"imported,omitempty"`
	// Balance is the closing balance. HasBalance is false while the period runs, and if it closed before cluster
	// version 15.
	Balance    quota.Tokens `json:"balance,omitempty"`
	HasBalance bool         `json:"has_balance,omitempty"`
	// ClosedAs is the key under which the period closed, if its account has been renamed since.
	ClosedAs FormerKey `json:"closed_as,omitempty"`
	// LimitName is rules.Limit.SoleName at the end of the period. It is empty before cluster version 16.
	LimitName string `json:"limit_name,omitempty"`

	// HasStatement is false if the period began before cluster version 15, or its budget has become a token bucket or a
	// sliding window. The next fields are then empty (account_statement.go).
	HasStatement bool `json:"has_statement,omitempty"`
	// Plan is the name of the period's plan. It is empty without a counter.
	Plan string `json:"plan,omitempty"`
	// OveragePlan is the name of the plan whose price applies to the overage. It is empty if that is Plan.
	OveragePlan string `json:"overage_plan,omitempty"`
	// Included is the part of Charged that costs nothing.
	Included quota.Tokens `json:"included,omitempty"`
	// Entitlement is how much the period's limits could have included. Late usage takes the rest.
	Entitlement quota.Tokens `json:"entitlement,omitempty"`
}

// TotalOverage returns the part of Charged that is neither included nor paid from the balance. It is 0 without a
// statement.
func (p Period) TotalOverage() quota.Total {
	if !p.HasStatement {
		return quota.Total{}
	}
	return p.TotalCharged().Sub(p.TotalPaid()).Add(-p.Included)
}

// TotalCharged returns the whole of Charged.
func (p Period) TotalCharged() quota.Total {
	return quota.Total{Tokens: p.Charged, Carry: p.ChargedCarry}
}

// TotalPaid returns the whole of Paid.
func (p Period) TotalPaid() quota.Total { return quota.Total{Tokens: p.Paid, Carry: p.PaidCarry} }

func (p Period) hasInvalidCarry() bool {
	return min(p.ChargedCarry, p.PaidCarry) < 0 || max(p.ChargedCarry, p.PaidCarry) > quota.MaxCarry
}

func (p Period) has(at quota.Micros) bool { return p.Start <= at && at < p.End }

// mayHave reports whether a closed period can contain a charge with the request time made. There is no lower bound,
// because a charge can be booked late.
func (p Period) mayHave(made quota.Micros) bool { return made < p.End || made <= p.Latest }

// Running is the open period, which receives all charges. Its Limit and LimitName are used only while no rule applies
// to the account. An account stores it without the amounts of its statement, which runningPeriod derives.
type Running struct {
	Period
	// Calendar is the digest of the calendar that End is a boundary of, or one of the marks below.
	Calendar uint64
}

const (
	// noPeriod marks an account that has no period: it has never had fixed windows or been prepaid.
	noPeriod = iota
	// noCalendar marks a period that no calendar has given an end yet.
	noCalendar
	// firstDigest is or-ed into the digest of a calendar, to tell it from these two.
	firstDigest
	// formerCalendar marks a period that has its end from fixed windows which its account has left.
	formerCalendar
)

func (a *account) hasPeriod() bool { return a.period.Calendar != noPeriod }

func (a *account) inFixedWindows() bool { return a.limit != nil && a.limit.InFixedWindows() }

func (a *account) isPrepaid() bool { return a.limit != nil && a.limit.Prepaid() }

// calendar returns the digest of the calendar that an account in fixed windows follows.
func (a *account) calendar() uint64 {
	return digest(a.limit.Calendar(), int64(a.pastHour())) | firstDigest
}

// pastHour returns the offset of the account's periods from its calendar, which has whole hours: 20 minutes for an
// anchor at 09:20.
func (a *account) pastHour() quota.Micros {
	if anchor := a.anchor(); anchor.Time != 0 && a.limit.TakesAnchor() {
		return anchor.Time.PastHour()
	}
	return 0
}

// needsEnd reports whether the end of the running period is not yet a boundary of the account's calendar.
func (a *account) needsEnd() bool { return a.inFixedWindows() && a.period.Calendar != a.calendar() }

// isUnused reports whether an account may take any window as its period, because no invoice would change.
func (a *account) isUnused() bool {
	return a.used == 0 && a.period.Charged == 0 && a.period.Imported == 0 && len(a.customerOrZero().Closed) == 0
}

// needsPeriod reports whether an account lacks the period that it should have.
func (newestVersion) needsPeriod(a *account) bool {
	if a.hasPeriod() || a.limit == nil {
		return false
	}
	return a.limit.InFixedWindows() || a.limit.Prepaid()
}

// dueAt returns the time from which rollOver may change an account.
func (a *account) dueAt(t *accountContext) quota.Micros {
	switch {
	case t.version.needsPeriod(a), t.version.needsMonth(a), a.hasPeriod() && a.needsEnd():
		return 0
	case a.period.End == 0:
		return never
	}
	return a.period.End
}

// periodWindow returns the bounds that the running period should have. byCalendar is true if they were newly derived
// from the calendar, and false if they need no change or the leader has not posted the window yet.
func (a *account) periodWindow(t *accountContext) (w rules.Window, byCalendar bool) {
	w = a.period.Window
	if !a.needsEnd() {
		return w, false
	}
	// The account is rolled over before each change of it or of the rules, so its calendar has applied since the later of
	// the two.
	since := max(t.edited, a.at, w.Start)
	takesWindow := w.Start == 0 || a.isUnused() && a.period.Calendar != noCalendar
	if a.isUnused() && takesWindow {
		since = t.now
	}
	next, known := t.calendars.windowAt(a.limit.Calendar(), a.pastHour(), since)
	switch {
	case !known:
		return w, false
	case takesWindow:
		return next, true
	}
	return rules.Window{Start: w.Start, End: next.End}, true
}

// periodHasEnded reports whether the running period is over, and waits to be closed.
func (a *account) periodHasEnded(t *accountContext) bool {
	if !a.needsEnd() {
		return a.period.End != 0 && a.period.End <= t.now
	}
	w, byCalendar := a.periodWindow(t) // the end of another calendar does not count
	return byCalendar && w.End != 0 && w.End <= t.now
}

// runningPeriod returns the running period of an account that has rolled over.
func (a *account) runningPeriod(t *accountContext) Period {
	p := t.version.withLimitName(a, a.period.Period)
	if a.limit != nil {
		p.Limit = a.capacity().Burst
	}
	p.Shortened = p.Shortened || t.hasLost(p.Window)
	p.Unplaced = a.unplacedAt(never)
	return a.withStatement(t, p)
}

// endedPeriod returns the running period with its final amounts, ready to be closed.
func (a *account) endedPeriod(t *accountContext) Period {
	a.restate()
	p := a.runningPeriod(t)
	p.Unplaced = a.unplacedAt(t.version.refundCutoff(t, a, p.End))
	p.Overdrawn = t.version.overdrawnAtEnd(a)
	return t.version.withClosingBalance(a, p)
}

// withClosingBalance completes a period that is about to be closed.
func (newestVersion) withClosingBalance(a *account, p Period) Period {
	p.Balance = a.customerOrZero().Balance
	p.HasBalance = true
	return p
}

// rollOver closes the periods that have ended, and begins the one that has the present time. It must be called before
// anything else of the account changes.
func (a *account) rollOver(t *accountContext) (events []Event) {
	if a.dueAt(t) > t.now {
		return nil
	}
	for a.alignPeriod(t) {
		events = a.endPeriod(t, a.endedPeriod(t), events)
	}
	return events
}

// rolledOver is rollOver for readers: it works on a copy if anything would change. The result is read-only.
func (a *account) rolledOver(t *accountContext) *account {
	if a.dueAt(t) > t.now {
		return a
	}
	copied := *a
	copied.customer = a.customer.clone()
	for copied.alignPeriod(t) {
		copied.closePeriod(t, copied.endedPeriod(t))
	}
	return &copied
}

// alignPeriod starts a period if the account needs one, and aligns its end with the calendar. It reports whether that
// end has passed.
func (a *account) alignPeriod(t *accountContext) (ended bool) {
	if t.version.needsPeriod(a) {
		charged := a.runningCharges()
		a.beginPeriods(t, rules.Window{Start: a.customerOrZero().closedUntil()})
		t.version.beginTimeline(a, charged)
	}
	if !a.hasPeriod() {
		return false
	}
	if t.version.needsMonth(a) && t.now > 0 {
		a.giveMonth(t.now)
	}
	if w, byCalendar := a.periodWindow(t); byCalendar {
		regionsMustKnow := a.period.End != 0 || a.anchor().Time != 0
		if w.Start != a.period.Start && t.version.followsThresholds(a) { // it is another period
			a.customer.setNotified(0)
		}
		t.version.movePeriod(t, a, w)
		a.period.Calendar = a.calendar()
		if regionsMustKnow && w.End > t.now {
			a.at = t.now // so that regions are sent a new hint
		}
	}
	ended = a.periodHasEnded(t)
	if ended && t.version.precedesFirstDate(a) {
		a.skipPeriod()
		return a.alignPeriod(t)
	}
	return ended
}

// precedesFirstDate reports whether the running period is unused, and ends by the account's first billing date. A
// customer who is signed up a moment ahead has never had that period, so it needs no statement and no event.
func (newestVersion) precedesFirstDate(a *account) bool {
	if a.customerOrZero().Record == nil || !a.isUnused() || a.unplacedAt(never) > 0 {
		return false
	}
	return a.inFixedWindows() && a.limit.EndsByAnchor(a.period.End, a.anchor())
}

// skipPeriod begins the next period without closing the running one.
func (a *account) skipPeriod() {
	next := Period{Window: rules.Window{Start: a.period.End}, Limit: a.period.Limit, HasStatement: true}
	a.period = Running{Period: next, Calendar: noCalendar}
	a.statement.endPeriod()
	a.customer.forgetEvents()
}

// movePeriod sets the bounds of the running period. A Shortened flag from a backup refers to restores before that
// backup, so it is cleared if the period now starts after it. An unused period with another start is a new one, so it
// has a statement even if the old one began before there were any.
func (newestVersion) movePeriod(t *accountContext, a *account, w rules.Window) {
	if w.Start != a.period.Start && a.isUnused() {
		a.period.HasStatement = t.version.keepsStatements()
	}
	a.period.Window = w
	if w.Start > t.lost.Start {
		a.period.Shortened = false
	}
}

// ensurePeriod gives a period to an account that no rule counts, before it is charged. So the export has the charges
// that regions report after their rule has gone.
func (a *account) ensurePeriod(t *accountContext) {
	if a.limit == nil && !a.hasPeriod() && a.used == 0 {
		a.beginPeriods(t, rules.Window{Start: a.customerOrZero().closedUntil()})
	}
}

// beginPeriods gives an account its first period, with all that it has been charged until now.
func (a *account) beginPeriods(t *accountContext, w rules.Window) {
	a.period = Running{Period: a.sharedPeriod(w, a.used), Calendar: noCalendar}
	a.period.HasStatement = t.version.keepsStatements()
	if a.period.HasStatement && a.used > 0 { // its earlier limit has included that
		a.statement.Tiers = []Tier{{Limit: a.used, Used: a.used}}
	}
	if a.customer != nil {
		a.customer.Waived = 0
	}
}

// endPeriod closes the running period as p, and appends its event.
func (a *account) endPeriod(t *accountContext, p Period, events []Event) []Event {
	c := a.customerOrZero()
	e := Event{Period: p, Balance: c.Balance, Occasion: dedupKey("ended", int64(p.Start))}
	e.IsMeter = t.version.endsAsMeter(a)
	for _, x := range c.CorrectionsIn(p) {
		e.Corrected = a.sums.add(e.Corrected, x.Refunded)
		e.CorrectedToBalance = a.sums.add(e.CorrectedToBalance, x.ToBalance)
	}
	hasAmounts := p.Charged != 0 || e.Corrected != 0
	if c.Record != nil || hasAmounts && t.version.announcesEnd(t, a) {
		events = append(events, a.withUnit(t, e))
	}
	a.closePeriod(t, p)
	if a.limit == nil {
		a.at = t.now // its invoice is kept from now on
	}
	return events
}

// endsAsMeter returns Event.IsMeter.
func (newestVersion) endsAsMeter(a *account) bool { return a.limit != nil && a.limit.IsMeter() }

// announcesEnd reports whether an account without a record gets an event for a period with an amount.
func (newestVersion) announcesEnd(t *accountContext, a *account) bool {
	return t.relatives.hasBilledBudget(a)
}

// closePeriod stores p as a closed period, and begins the next one at its end. Without a record or anything to invoice,
// the history is dropped, so that the idle account can be deleted.
func (a *account) closePeriod(t *accountContext, p Period) {
	renews := t.version.endFreesUsage(a) || a.isPrepaid()
	if t.version.endFreesUsage(a) {
		a.used = 0
		a.slots = nil
	}
	c := a.ensureCustomer()
	a.expireRefunds(t, p.End)
	kept := a.retained(t, p)
	for _, old := range c.Closed {
		if old.Start < kept[0].Start {
			t.version.evictFromTimeline(a, old)
		}
	}
	c.keep(kept)
	if !a.isPrepaid() { // its events are about top-ups, and not about months
		c.forgetEvents()
	}
	a.period = Running{Period: Period{Window: rules.Window{Start: p.End}, Limit: p.Limit}, Calendar: noCalendar}
	a.period.HasStatement = t.version.keepsStatements() && renews
	a.statement.endPeriod()
	if c.Record != nil || c.hasInvoice() {
		return
	}
	if !t.version.keepsIdlePeriod(a) {
		a.period = Running{}
	}
	a.trimTimeline(c.Closed...)
	c.Closed = nil
	if !c.matters() && len(c.Former) == 0 {
		a.customer = nil
	}
}

// keepsIdlePeriod reports whether an account keeps its running period when its history is dropped. The usage of a
// prepaid account never resets, and a new first period would bill it again (beginPeriods).
func (newestVersion) keepsIdlePeriod(a *account) bool {
	return a.inFixedWindows() || a.isPrepaid() && a.used != 0
}

// renew closes the running period early, for a subscription that renews now. limit is the limit to show on its invoice.
func (a *account) renew(t *accountContext, limit quota.Tokens) []Event {
	if a.period.Start == 0 || t.version.hasJustBegun(t, a) {
		return nil
	}
	a.period.End = t.now
	p := a.endedPeriod(t)
	p.Limit = limit
	return a.endPeriod(t, p, nil)
}

// hasJustBegun reports whether the running period has begun in the present second. Exports name a period by its start
// in whole seconds, so closing it would give two periods one name.
func (newestVersion) hasJustBegun(t *accountContext, a *account) bool {
	return a.period.Start/quota.Second >= t.now/quota.Second
}

// addToPeriod books a net charge, of which the balance has paid a part. Refunds take neither sum below 0.
func (newestVersion) addToPeriod(p *Period, net, paid quota.Tokens) {
	charged := p.TotalCharged().Add(net)
	p.Charged = max(min(0, p.Charged), charged.Tokens) // one that is below 0 falls no further
	p.ChargedCarry = charged.Carry
	fromBalance := p.TotalPaid().Add(paid)
	p.Paid = max(0, fromBalance.Tokens)
	p.PaidCarry = fromBalance.Carry
}

// presentWindow returns the times of the present period of an account that has rolled over.
func (a *account) presentWindow(t *accountContext) rules.Window {
	switch {
	case a.hasPeriod():
		return a.period.Window
	case a.limit != nil:
		return t.calendars.present(a.limit)
	}
	return rules.Window{}
}

func (p Period) digest(h uint64) uint64 {
	h = digest("", int64(h), int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged), int64(p.Paid))
	if p.Shortened {
		h = mix(h, 1)
	}
	if p.Imported != 0 {
		h = digest("imported", int64(h), int64(p.Imported))
	}
	if p.HasBalance {
		h = digest("balance", int64(h), int64(p.Balance))
	}
	if p.ClosedAs != "" {
		h = digest(p.ClosedAs, int64(h))
	}
	if p.LimitName != "" {
		h = digest(p.LimitName, int64(h), 1)
	}
	if p.HasStatement {
		h = digest(p.Plan, int64(h), int64(p.Included), int64(p.Entitlement))
	}
	if p.OveragePlan != "" {
		h = digest(p.OveragePlan, int64(h), 2)
	}
	h = mixUnlessZero(h, p.ChargedCarry, p.PaidCarry)
	h = mixUnlessZero(h, int64(p.Overdrawn))
	return mixUnlessZero(h, int64(p.Unplaced), int64(p.Latest))
}
