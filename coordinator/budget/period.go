package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An account has its own running period, and the next one begins where it ends:
//
//	|── closed ──|── closed ──|── running ───────|
//	                          Start     now      End: the next boundary of the account's calendar
//
// Another calendar moves only the end. A period that has ended is closed when its account is next changed, or when the
// leader turns its shard. Until then readers see it as closed all the same.

// KeptPeriods is how many closed periods an account keeps.
const KeptPeriods = 3

// Period is the time for which a customer gets one invoice. A running one has no End while no calendar gives it one.
type Period struct {
	rules.Window
	// Limit is the one at its end.
	Limit quota.Tokens `json:"limit"`
	// Charged is all costs less their refunds, also what a reset has forgiven. Paid is the part of it that the balance
	// has paid.
	Charged quota.Tokens `json:"charged"`
	Paid    quota.Tokens `json:"paid,omitempty"`
	// Shortened says that a restore has lost what was used in a part of the period.
	Shortened bool `json:"shortened,omitempty"`
	// Unplaced is the refunds that have found no charge, and are not taken off Charged. A running period also shows those
	// that still wait.
	Unplaced quota.Tokens `json:"unplaced,omitempty"`
	// Latest is the latest time of its charges that was ahead of the books, because an agent's clock was. Usually 0.
	Latest quota.Micros `json:"latest_us,omitempty"`
}

func (p Period) has(at quota.Micros) bool { return p.Start <= at && at < p.End }

// mayHave reports whether a closed period can have a charge that was made at some time.
func (p Period) mayHave(made quota.Micros) bool { return made < p.End || made <= p.Latest }

// Running is the period into which an account's charges go. Its Limit counts only while no rule counts the account.
type Running struct {
	Period
	// Calendar is the digest of the calendar that End is a boundary of, or one of noPeriod and noCalendar.
	Calendar uint64
}

const (
	// noPeriod marks an account that has no period: it has never had fixed windows or been prepaid.
	noPeriod = iota
	// noCalendar marks a period that no calendar has given an end yet.
	noCalendar
	// firstDigest is or-ed into the digest of a calendar, to tell it from these two.
	firstDigest
)

// periods is the time of the books, with all that says which period an account is in. It changes no account.
type periods struct {
	now       quota.Micros // Unix time; it never goes back
	calendars calendars

	edited quota.Micros // when the rules last changed
	lost   gap          // of the last restore
}

func (a *account) hasPeriod() bool { return a.period.Calendar != noPeriod }

func (a *account) inFixedWindows() bool { return a.limit != nil && a.limit.InFixedWindows() }

func (a *account) isPrepaid() bool { return a.limit != nil && a.limit.Prepaid() }

// calendar returns the digest of the calendar that an account in fixed windows follows.
func (a *account) calendar() uint64 {
	return digest(a.limit.Calendar(), int64(a.pastHour())) | firstDigest
}

// pastHour returns how long after the windows of its limit the periods of an account begin.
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
	return a.used == 0 && a.period.Charged == 0 && len(a.of().Closed) == 0
}

// needsPeriod reports whether an account lacks the period that it should have.
func (today) needsPeriod(a *account) bool {
	if a.hasPeriod() || a.limit == nil {
		return false
	}
	return a.limit.InFixedWindows() || a.limit.Prepaid()
}

// dueAt returns the time from which roll may change an account.
func (b *Books) dueAt(a *account) quota.Micros {
	switch {
	case b.conduct.needsPeriod(a), b.conduct.needsMonth(a), a.hasPeriod() && a.needsEnd():
		return 0
	case a.period.End == 0:
		return never
	}
	return a.period.End
}

// window returns the times of the running period, by the account's present calendar if the leader has named its window.
func (ps *periods) window(a *account) (w rules.Window, byCalendar bool) {
	w = a.period.Window
	if !a.needsEnd() {
		return w, false
	}
	// Each change of the account and each edit has rolled it first. So the calendar holds since the later of the two.
	since := max(ps.edited, a.at, w.Start)
	takesWindow := w.Start == 0 || a.isUnused() && a.period.Calendar != noCalendar
	if a.isUnused() && takesWindow {
		since = ps.now
	}
	next, named := ps.calendars.windowAt(a.limit.Calendar(), a.pastHour(), since)
	switch {
	case !named:
		return w, false
	case takesWindow:
		return next, true
	}
	return rules.Window{Start: w.Start, End: next.End}, true
}

// hasEnded reports whether the running period is over, and waits to be closed.
func (ps *periods) hasEnded(a *account) bool {
	w, byCalendar := ps.window(a)
	if a.needsEnd() && !byCalendar { // the end of another calendar does not count
		return false
	}
	return w.End != 0 && w.End <= ps.now
}

// running returns the running period of an account that is rolled.
func (ps *periods) running(a *account) Period {
	p := a.period.Period
	if a.limit != nil {
		p.Limit = a.capacity().Burst
	}
	p.Shortened = p.Shortened || ps.lost.touches(p.Window)
	p.Unplaced = a.unplacedAt(never)
	return p
}

// ended returns the running period of an account that is rolled, as it is closed.
func (ps *periods) ended(a *account) Period {
	p := ps.running(a)
	p.Unplaced = a.unplacedAt(p.End)
	return p
}

// roll gives an account the period that has the present time, and notes the events of those that end. It must be
// called within change, before anything else of the account changes.
func (b *Books) roll(k quota.Key, a *account) {
	if b.dueAt(a) > b.now {
		return
	}
	for b.align(a) {
		b.endPeriod(k, a, b.ended(a))
	}
}

// rolled returns an account as roll would leave it. It must not be changed.
func (b *Books) rolled(a *account) *account {
	if b.dueAt(a) > b.now {
		return a
	}
	copied := *a
	copied.customer = a.customer.clone()
	for b.align(&copied) {
		copied.closePeriod(b.ended(&copied))
	}
	return &copied
}

// align gives an account a period if it needs one, and that period its end. It reports whether the end has passed.
func (b *Books) align(a *account) (ended bool) {
	if b.conduct.needsPeriod(a) {
		a.beginPeriods(rules.Window{Start: a.of().closedUntil()})
	}
	if !a.hasPeriod() {
		return false
	}
	if b.conduct.needsMonth(a) && b.now > 0 {
		a.giveMonth(b.now)
	}
	if w, byCalendar := b.window(a); byCalendar {
		regionsMustKnow := a.period.End != 0 || a.anchor().Time != 0
		if w.Start != a.period.Start && b.conduct.followsThresholds(a) { // it is another period
			a.customer.tell(0)
		}
		a.period.Window = w
		a.period.Calendar = a.calendar()
		if regionsMustKnow && w.End > b.now {
			a.at = b.now // which makes the account news
		}
	}
	return b.hasEnded(a)
}

// billUncounted gives a period to an account that no rule counts, before it is charged. So the export has the charges
// that regions report after their rule has gone.
func (a *account) billUncounted() {
	if a.limit == nil && !a.hasPeriod() && a.used == 0 {
		a.beginPeriods(rules.Window{Start: a.of().closedUntil()})
	}
}

// beginPeriods gives an account its first period, with all that it has been charged until now.
func (a *account) beginPeriods(w rules.Window) {
	a.period = Running{Period: a.sharedPeriod(w, a.used), Calendar: noCalendar}
	if a.customer != nil {
		a.customer.Waived = 0
	}
}

// endPeriod closes the running period as p, and notes its event.
func (b *Books) endPeriod(k quota.Key, a *account, p Period) {
	c := a.of()
	e := Event{Key: k, Period: p, Balance: c.Balance, Occasion: occasion("ended", int64(p.Start))}
	for _, x := range c.CorrectionsIn(p) {
		e.Corrected = add(e.Corrected, x.Refunded)
		e.CorrectedToBalance = add(e.CorrectedToBalance, x.ToBalance)
	}
	hasAmounts := p.Charged != 0 || e.Corrected != 0
	if c.Record != nil || hasAmounts && a.notifies() {
		b.announce(a, e)
	}
	a.closePeriod(p)
	if a.limit == nil {
		a.at = b.now // its invoice is kept from now on
	}
}

// closePeriod keeps p as a closed period, and begins the next one at its end.
func (a *account) closePeriod(p Period) {
	if a.limit == nil || a.limit.InFixedWindows() { // the other algorithms free what is used by themselves
		a.used = 0
		a.slots = nil
	}
	c := a.own()
	a.expireRefunds(p.End)
	if len(c.Closed) == KeptPeriods {
		a.trimTimeline(c.Closed[0])
	}
	c.keep(p)
	if !a.isPrepaid() { // its events are about top-ups, and not about months
		c.forgetEvents()
	}
	a.period = Running{Period: Period{Window: rules.Window{Start: p.End}, Limit: p.Limit}, Calendar: noCalendar}
	if c.Record != nil || c.hasInvoice() {
		return
	}
	if !a.inFixedWindows() {
		a.period = Running{}
	}
	a.trimTimeline(c.Closed...)
	c.Closed = nil
	if !c.matters() && len(c.Former) == 0 {
		a.customer = nil
	}
}

// renew ends the running period now. limit is the one that it has had.
func (b *Books) renew(k quota.Key, a *account, limit quota.Tokens) {
	if a.period.Start == 0 || a.period.Start >= b.now { // no time has passed in it
		return
	}
	a.period.End = b.now
	p := b.ended(a)
	p.Limit = limit
	b.endPeriod(k, a, p)
}

// turn lets the accounts of a shard catch up, and rolls them.
func (b *Books) turn(i int) {
	b.catchUpShard(i)
	if b.lag.Shards.Has(i) {
		return
	}
	s := &b.shards[i]
	s.due = never
	for k, a := range s.accounts {
		due := b.dueAt(a)
		if due > b.now {
			s.due = min(s.due, due)
			continue
		}
		b.change(k, a, func() { b.roll(k, a) })
	}
	s.edits++ // also for the periods that bookings have closed since the shard became due
}

// turnAllDue brings all accounts up to date. A shard that is not due would not change, so it does not matter that
// nodes may differ in which ones they visit.
func (b *Books) turnAllDue() {
	for i := range b.shards {
		for b.lag.Shards.Has(i) {
			b.catchUpShard(i)
		}
	}
	for i := range b.shards {
		if b.needsTurn(i, b.now) {
			b.turn(i)
		}
	}
}

// needsTurn reports whether a turn at some time may change a shard.
func (b *Books) needsTurn(shard int, at quota.Micros) bool {
	return b.conduct.isDue(&b.shards[shard], at) || b.lag.Shards.Has(shard)
}

// isDue reports whether a period of a shard may have ended at some time, or may lack its end.
func (today) isDue(s *shard, at quota.Micros) bool { return s.due <= at }

// NextTurn returns the first of some shards that need a turn: one, or as many as one entry should visit.
func (b *Books) NextTurn(among Set) Set {
	next, _ := b.nextTurn(among, 0, b.now)
	return next
}

// nextTurn is NextTurn for some time. It begins with the shard first, and also returns where to begin the next time.
func (b *Books) nextTurn(among Set, first int, at quota.Micros) (turn Set, next int) {
	accounts := 0
	for n := range Shards {
		shard := (first + n) % Shards
		if !among.Has(shard) || !b.needsTurn(shard, at) {
			continue
		}
		accounts += len(b.shards[shard].accounts)
		if turn != 0 && accounts > sweepAccounts {
			return turn, shard
		}
		turn |= Only(shard)
	}
	return turn, first
}

// gap is the time between a backup and its restore. End is 0 until a region has reported after the restore.
type gap rules.Window

func (g gap) isOpen() bool { return g.Start != 0 && g.End == 0 }

// touches reports whether a period has a part of the gap.
func (g gap) touches(w rules.Window) bool {
	endsBefore := w.End != 0 && w.End <= g.Start
	beginsAfter := g.End != 0 && w.Start >= g.End
	return g.Start != 0 && !endsBefore && !beginsAfter
}

// add books a net charge, of which the balance has paid a part. Refunds take neither sum below 0.
func (p *Period) add(net, paid quota.Tokens) {
	p.Charged = max(min(0, p.Charged), add(p.Charged, net)) // one that is below 0 falls no further
	p.Paid = max(0, add(p.Paid, paid))
}

// windowOf returns the times of the present period of an account that is rolled.
func (ps *periods) windowOf(a *account) rules.Window {
	switch {
	case a.hasPeriod():
		return a.period.Window
	case a.limit != nil:
		return ps.calendars.present(a.limit)
	}
	return rules.Window{}
}

func (p Period) digest(h uint64) uint64 {
	h = digest("", int64(h), int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged), int64(p.Paid))
	if p.Shortened {
		h = mix(h, 1)
	}
	return later(h, int64(p.Unplaced), int64(p.Latest))
}
