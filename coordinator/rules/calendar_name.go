package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Calendar says where the fixed windows of a budget begin, as "1 month Europe/Berlin" or as "86400 second epoch". It is empty for other
// algorithms. The log has these names, so they never change.
type Calendar string

const epochZone = "epoch"

// Calendar returns that of a budget.
func (l *Limit) Calendar() Calendar { return l.calendar }

func (l *Limit) ownCalendar() Calendar {
	switch {
	case !l.InFixedWindows():
		return ""
	case !l.byDate():
		return epochCalendar(l.Rate.Per)
	}
	return Calendar(fmt.Sprintf("%d %s %s", l.Multiplier, l.Unit, l.TimeZone))
}

func epochCalendar(length quota.Micros) Calendar {
	return Calendar(fmt.Sprintf("%d %s %s", length/quota.Second, UnitSecond, epochZone))
}

// At returns the window of a time. It looks up the time zone on this machine, so the ledger must not call it.
func (c Calendar) At(unix quota.Micros) (Window, error) {
	l, unit := Limit{Algorithm: FixedWindow}, ""
	if _, err := fmt.Sscanf(string(c), "%d %s %s", &l.Multiplier, &unit, &l.TimeZone); err != nil || l.Multiplier == 0 || !slices.Contains(unitsByLength, unit) {
		return Window{}, fmt.Errorf("%q is no calendar", c)
	}
	l.Unit = Unit(slices.Index(unitNames, unit))
	l.Rate.Per = l.Unit.Period() * quota.Micros(l.Multiplier)
	return l.WindowHere(unix)
}
