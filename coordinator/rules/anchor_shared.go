package rules

import "time"

// A customer's monthly and yearly budgets share one billing date. This file says which limits take part, and what the
// anchor of one means for another.

// SharesPeriods reports whether a budget follows its customer's billing date. Its windows are calendar months or years.
// l may be nil.
func (l *Limit) SharesPeriods() bool {
	return l != nil && l.TakesAnchor() && l.Unit != UnitWeek && !l.Override
}

// Months returns the length of a period, or 0 for a budget that does not share its periods.
func (l *Limit) Months() int {
	if !l.SharesPeriods() {
		return 0
	}
	return l.months()
}

// AnchorFrom returns the anchor that starts l's periods at the same moments as a does for source, whose time zone or
// time of day may differ.
func (l *Limit) AnchorFrom(source *Limit, a Anchor) Anchor {
	if source.TimeZone != l.TimeZone {
		a.Zone = source.TimeZone
	}
	if a.Time == 0 && (a.Zone != "" || source.StartsAt() != l.StartsAt()) {
		a.Time = source.StartsAt()
	}
	return a
}

// SamePeriods reports whether two anchors give l the same periods, as 17 January and 17 March do for a monthly budget.
// An unset anchor stands for the rule's periods.
func (l *Limit) SamePeriods(x, y Anchor) bool {
	return x.Zone == y.Zone && l.exactPhase(x) == l.exactPhase(y)
}

// NearlySamePeriods reports whether two anchors, which must be set, start l's periods less than a minute apart.
func (l *Limit) NearlySamePeriods(x, y Anchor) bool {
	px, py := l.exactPhase(x), l.exactPhase(y)
	apart := time.Duration(px.second-py.second) * time.Second
	if px.month != py.month || px.day != py.day { // midnight may lie between them
		apart = x.Date.time().Add(apart).Sub(y.Date.time())
	}
	return x.Zone == y.Zone && apart.Abs() < time.Minute
}

// exactPhase returns the phase of an anchor, to the second.
func (l *Limit) exactPhase(a Anchor) phase {
	if a.Date == 0 {
		return l.phase
	}
	p := l.phaseOf(a.Date.time())
	if a.Time != 0 {
		p.second = int(a.Time - 1)
	}
	return p
}
