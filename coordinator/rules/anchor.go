package rules

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// TimeOfDay is a time on the clock of a rule's time zone: one more than the seconds after midnight, or 0 for none. The
// log has these numbers.
type TimeOfDay uint32

// TimeOfDayOf returns the time of day that a time has in its own zone.
func TimeOfDayOf(t time.Time) TimeOfDay {
	return TimeOfDay(1 + t.Hour()*3600 + t.Minute()*60 + t.Second())
}

// Valid reports whether a day has the time, or it is none.
func (t TimeOfDay) Valid() bool { return t <= 24*3600 }

// PastHour returns how long after a full hour the time is, and 0 for none.
func (t TimeOfDay) PastHour() quota.Micros {
	if t == 0 {
		return 0
	}
	return quota.Micros((t-1)%3600) * quota.Second
}

// Anchor is when one of a customer's periods begins. Without a time, that is the rule's time of day.
type Anchor struct {
	Date Date
	Time TimeOfDay
}

// String returns the anchor like 2026-01-17 or 2026-01-17T09:30:00, and "" for none.
func (a Anchor) String() string {
	if a.Date == 0 || a.Time == 0 {
		return a.Date.String()
	}
	return a.Date.time().Add(time.Duration(a.Time-1) * time.Second).Format("2006-01-02T15:04:05")
}

// Cycle returns a number that is the same for all anchors with which AnchoredAtHour has the same result, and 0 if that
// is the limit itself.
func (l *Limit) Cycle(a Anchor) uint32 {
	if a.Date == 0 || !l.TakesAnchor() {
		return 0
	}
	p := l.phaseOf(a.Date.time())
	hour := (a.Time + 3599) / 3600 // 0 without a time
	return 1 + uint32(p.month*31+p.day)*25 + uint32(hour)
}

// AnchoredAtHour returns the budget with windows that begin at the last full hour before an anchor. A customer's
// periods begin TimeOfDay.PastHour later. So a million customers share a few hundred calendars, and yet their periods
// follow summer time.
func (l *Limit) AnchoredAtHour(a Anchor) *Limit {
	if a.Date == 0 || a.Time == 0 || !l.TakesAnchor() {
		return l.AnchoredAt(a.Date)
	}
	p := l.phaseOf(a.Date.time())
	p.second = int(a.Time-1) / 3600 * 3600
	own := *l
	own.phase = p
	own.calendar = Calendar(fmt.Sprintf("%s%s%d/%d/%d", l.calendar, anchorMark, p.month, p.day, p.second))
	if l.windows != nil {
		own.windows = &windows{zone: l.windows.zone}
	}
	return &own
}

// StartsAt returns the time of day at which the limit's windows begin.
func (l *Limit) StartsAt() TimeOfDay { return TimeOfDay(1 + l.phase.second) }
