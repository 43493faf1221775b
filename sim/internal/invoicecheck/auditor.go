package invoicecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Auditor audits the customers of one company.
type Auditor struct {
	violate   func(promise, format string, args ...any)
	customers map[string]*customerState
	// names holds the name of each end-of-period event. It survives restores.
	names map[string]uint64
	// The last restore lost the interval from lostFrom to lostUntil, which is 0 until a region reports.
	lostFrom, lostUntil int64
	// earlierGaps are the intervals that earlier restores had lost at the last backup.
	earlierGaps []Period
}

// customerState is the auditor's state for one customer.
type customerState struct {
	// shortenedBefore is the start of a period that an earlier restore had shortened when the last backup was taken.
	// That restore has lost the time from shortenedFrom on. The period keeps its mark, unless it ends by then.
	shortenedBefore, shortenedFrom int64

	name string
	last Statement
	// now, calendar and namingUnit are as of the last step.
	now        int64
	calendar   *Calendar
	namingUnit string
	// uncountedSince is when the customer stopped matching a rule, or 0 while one matches.
	uncountedSince int64
	// closed holds all closed periods, and corrected their total corrections. Both are keyed by start time.
	closed    map[int64]Period
	corrected map[int64]Correction
	// ids holds the IDs of the applied orders.
	ids map[string]bool
	// recent are the dated charges and refunds that came in the running period.
	recent []Charge
	// imported is the usage that was imported into the running period.
	imported int64
	plan     planState
	command  command
	line     lineState
	holds    holdState
	lateUsage
	eventState
}

// New returns an auditor that calls violate for each violation.
func New(violate func(promise, format string, args ...any)) *Auditor {
	return &Auditor{violate: violate, customers: map[string]*customerState{}, names: map[string]uint64{}}
}

// Step audits the effect of a log entry on a customer.
func (a *Auditor) Step(name string, s Step) {
	c := a.customers[name]
	if c == nil {
		c = &customerState{
			name: name, closed: map[int64]Period{}, corrected: map[int64]Correction{}, ids: map[string]bool{},
			eventState: newEventState(),
		}
		a.customers[name] = c
	}
	if a.lostFrom != 0 && a.lostUntil == 0 && s.Heard {
		a.lostUntil = s.Now
	}
	if s.Order.ID != "" && c.ids[s.Order.ID] {
		s.Order = Order{}
	}
	if s.Order.ID != "" {
		c.ids[s.Order.ID] = true
	}
	c.followRetention(&s)
	ended := a.checkPeriods(c, &s)
	c.beginLine(&s, ended)
	a.followCommand(c, &s)
	a.checkAmounts(c, &s, ended)
	a.checkLine(c, &s)
	a.checkHeld(c, &s)
	a.checkImported(c, &s, ended)
	a.checkPlan(c, &s)
	a.checkEvents(c, &s, ended)
	c.last = s.After
	c.now = s.Now
	c.calendar = s.Calendar
	c.namingUnit = s.namingUnit()
}

// Backup snapshots the auditor, and returns a function that restores the snapshot.
func (a *Auditor) Backup(now int64) (restore func()) {
	saved := map[string]*customerState{}
	for name, c := range a.customers {
		copied := *c
		copied.closed = maps.Clone(c.closed)
		copied.corrected = maps.Clone(c.corrected)
		copied.ids = maps.Clone(c.ids)
		copied.covers = slices.Clone(c.covers)
		copied.recent = slices.Clone(c.recent)
		copied.line = c.line.clone()
		copied.holds.sums = maps.Clone(c.holds.sums)
		copied.eventState = c.eventState.clone()
		copied.plan.importedAt = 0 // a backup does not date plans
		if running := c.last.Running; running.Shortened && running.Start != c.shortenedBefore {
			copied.shortenedBefore = running.Start
			copied.shortenedFrom = a.lostFrom
		}
		saved[name] = &copied
	}
	var gaps []Period
	if a.lostFrom != 0 {
		gaps = append(slices.Clone(a.earlierGaps), Period{Start: a.lostFrom, End: cmp.Or(a.lostUntil, now)})
	}
	return func() {
		a.earlierGaps = gaps
		a.customers = saved
		a.lostFrom = now
		a.lostUntil = 0
	}
}

func (a *Auditor) fail(promise string, c *customerState, format string, args ...any) {
	a.violate(promise, "%s: %s", Name(c.name), fmt.Sprintf(format, args...))
}

// checkPeriods checks the period boundaries, and that closed periods are immutable. It returns the newly closed ones.
func (a *Auditor) checkPeriods(c *customerState, s *Step) (ended []Period) {
	all := append(slices.Clone(s.After.Closed), s.After.Running)
	for i, p := range all {
		mayLackEmptyOnes := i <= len(s.After.Closed)-keptPeriods
		if i > 0 && (p.Start < all[i-1].End || p.Start > all[i-1].End && !mayLackEmptyOnes) {
			a.fail("Tile", c, "the period %+v follows %+v", p, all[i-1])
		}
		if p.hasImpossibleAmounts() {
			a.fail("Close", c, "the period %+v has impossible amounts", p)
		}
	}
	for _, p := range c.last.Closed {
		mustBeKept := p.Charged != 0 && s.Now-p.End < keptUninvoiced
		isSame := func(other Period) bool { return other.Start == p.Start }
		if mustBeKept && !slices.ContainsFunc(s.After.Closed, isSame) {
			a.fail("Keep", c, "the period %+v is gone at %v", p, Date(s.Now))
		}
	}
	if len(s.After.Closed) == 0 && !c.isInUse() { // periods without amounts need not be kept
		clear(c.closed)
	}
	for _, p := range s.After.Closed {
		if was, known := c.closed[p.Start]; !known {
			ended = append(ended, p)
			c.closed[p.Start] = p
		} else if p != was {
			a.fail("Close", c, "a closed period has changed in %s: %+v has become %+v", differingFields(was, p), was, p)
		}
	}
	for _, p := range append(slices.Clone(ended), s.After.Running) {
		keepsMark := p.Start == c.shortenedBefore && (p.Shortened || p.End == 0 || p.End > c.shortenedFrom)
		lacksUse := a.isShortened(p) || keepsMark
		if p.Start != 0 && p.Shortened != lacksUse && (p.Shortened || p.Charged > 0 || s.After.HasRecord) {
			a.fail("Close", c, "the period %+v is marked wrongly: a restore has lost %v to %v",
				p, Date(a.lostFrom), Date(a.lostUntil))
		}
	}
	a.checkSuccession(c, s, ended)
	a.checkEnd(c, s)
	return ended
}

func (p Period) hasImpossibleAmounts() bool {
	if p.HasStatement && p.Included+p.Paid+p.Overage != p.Charged {
		return true
	}
	return min(p.Charged, p.Paid, p.Included, p.Overage) < 0 || p.Paid > p.Charged
}

func (a *Auditor) isShortened(p Period) bool {
	touches := func(gap Period) bool {
		return gap.Start != 0 && (p.End == 0 || p.End > gap.Start) && (gap.End == 0 || p.Start < gap.End)
	}
	return touches(Period{Start: a.lostFrom, End: a.lostUntil}) || slices.ContainsFunc(a.earlierGaps, touches)
}

// checkSuccession checks that the current period either continued or closed unchanged.
func (a *Auditor) checkSuccession(c *customerState, s *Step, ended []Period) {
	was := c.last.Running
	if len(ended) == 0 {
		if s.After.Running.Start != was.Start && was.Start != 0 && c.isInUse() {
			a.fail("Tile", c, "the running period has changed its start: %+v has become %+v", was, s.After.Running)
		}
		if s.Order.Renews && was.Start != 0 && was.Start < s.Now && !s.hasJustBegun() {
			a.fail("Tile", c, "the renewal %s has closed no period", s.Order.ID)
		}
		return
	}
	first := ended[0]
	startMoved := first.Start != was.Start && c.isInUse() && was.Start != 0
	planChanged := first.Plan != was.Plan && was.Charged != 0
	amountsChanged := first.Charged != was.Charged || first.Paid != was.Paid || first.Included != was.Included
	if startMoved || planChanged || amountsChanged {
		a.fail("Bill", c, "closing has changed %s: the period %+v has closed as %+v", differingFields(was, first), was, first)
	}
	for i, p := range ended {
		renewed := s.Order.Renews && p.End == s.Now
		if renewed && !s.IsVersion16 && p.Start/oneSecond == p.End/oneSecond {
			a.fail("Tile", c, "the period %+v begins in the same second as the next one", p)
		}
		if i > 0 && p.Charged != 0 {
			a.fail("Bill", c, "the period %+v has charges, but never ran", p)
		}
		if !renewed && p.End != was.End && !isBoundary(c.calendar, p.End) && !isBoundary(s.Calendar, p.End) {
			a.fail("Tile", c, "the period %+v ends where its calendar has no boundary", p)
		}
	}
}

// hasJustBegun reports whether the running period is too new for a renewal to close it.
func (s *Step) hasJustBegun() bool {
	start := s.After.Running.Start
	return start == s.Now || !s.IsVersion16 && start/oneSecond == s.Now/oneSecond
}

func isBoundary(c *Calendar, at int64) bool { return c != nil && c.next(at-1) == at }

// followRetention expires the closed periods and unplaced refunds of a customer who has no record, and has matched no
// rule for 100 days.
func (c *customerState) followRetention(s *Step) {
	isDue := c.uncountedSince != 0 && s.Now-c.uncountedSince >= keptUninvoiced
	if isDue && !c.last.HasRecord && s.After.Running.Start == 0 {
		c.last.Closed = nil
		if !s.After.HasRecord && s.After.Running.Unplaced == 0 && len(s.Charges) == 0 {
			c.last.Running.Unplaced = 0
		}
	}
	switch {
	case !s.After.Uncounted:
		c.uncountedSince = 0
	case c.uncountedSince == 0:
		c.uncountedSince = s.Now
	}
}

// isInUse reports whether the last statement has something that an invoice needs. Without a record, periods are kept
// only while one of them has an amount.
func (c *customerState) isInUse() bool {
	last := &c.last
	if last.Running.Charged != 0 || len(last.Corrections) > 0 {
		return true
	}
	if len(last.Closed) == 0 {
		return false
	}
	kept := last.Closed[max(0, len(last.Closed)-1):]
	return last.HasRecord || kept[0].Charged != 0
}

// checkEnd checks that the current period contains the step's time, and ends at the next boundary.
func (a *Auditor) checkEnd(c *customerState, s *Step) {
	p := s.After.Running
	if s.Calendar == nil || !s.Named {
		return
	}
	if want := s.Calendar.next(s.Now); p.Start > s.Now || p.End != want {
		a.fail("Tile", c, "at %v the running period is %+v, and should end at %v", Date(s.Now), p, Date(want))
	}
}
