package rules

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// phase says where in the calendar the windows of a limit begin. The zero value is midnight, Monday, the first and January.
type phase struct {
	month  int // after January, less than the months of a window
	day    int // after Monday, or after the first. A month that is too short has its last day instead.
	second int // after midnight, by the clock of the time zone
}

// Date is a day of the calendar as a number like 20260117, or 0 for none. The log has these numbers.
type Date uint32

// DateOf returns the date that a time has in its own zone.
func DateOf(t time.Time) Date { return Date(t.Year()*10000 + int(t.Month())*100 + t.Day()) }

func (d Date) time() time.Time {
	return time.Date(int(d/10000), time.Month(d/100%100), int(d%100), 0, 0, 0, 0, time.UTC)
}

// Valid reports whether the calendar has the date, in the years from 1970 to 9999.
func (d Date) Valid() bool { return d >= 19700101 && d <= 99991231 && DateOf(d.time()) == d }

// String returns the date like 2026-01-17, and "" for none.
func (d Date) String() string {
	if d == 0 {
		return ""
	}
	return d.time().Format(time.DateOnly)
}

// TakesAnchor reports whether a customer's windows can begin on a day of their own.
func (l *Limit) TakesAnchor() bool { return l.InFixedWindows() && l.byDate() && l.Unit != UnitDay }

// AnchoredAt returns the budget with windows that begin on a date, at the limit's time of day. It returns l if that changes nothing.
func (l *Limit) AnchoredAt(anchor Date) *Limit {
	if anchor == 0 || !l.TakesAnchor() {
		return l
	}
	p := l.phaseOf(anchor.time())
	if p == l.phase {
		return l
	}
	own := *l
	own.phase, own.calendar = p, Calendar(fmt.Sprintf("%s%s%d/%d", l.calendar, anchorMark, p.month, p.day))
	if l.windows != nil {
		own.windows = &windows{zone: l.windows.zone}
	}
	return &own
}

// phaseOf returns the phase with which a window begins on the date of t.
func (l *Limit) phaseOf(t time.Time) phase {
	if l.Unit == UnitWeek {
		return phase{day: sinceMonday(t), second: l.phase.second}
	}
	return phase{month: (int(t.Month()) - 1) % l.months(), day: t.Day() - 1, second: l.phase.second}
}

// months returns how many months a window of months or years has.
func (l *Limit) months() int {
	if l.Unit == UnitYear {
		return 12
	}
	return int(l.Multiplier)
}

func sinceMonday(t time.Time) int { return (int(t.Weekday()) + 6) % 7 }

// on returns when a window begins that begins on a date.
func (p phase) on(year int, month time.Month, date int, zone *time.Location) quota.Micros {
	if p.second == 0 {
		return midnight(year, month, date, zone)
	}
	return quota.MicrosOf(time.Date(year, month, date, 0, 0, p.second, 0, zone).Sub(epoch))
}

// in returns when a window begins that begins in a month.
func (p phase) in(year int, month time.Month, zone *time.Location) quota.Micros {
	last := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
	return p.on(year, month, min(1+p.day, last), zone)
}

// starts reads the key `starts` of a limit that is complete otherwise: a day, a time of day, or both.
func (b *builder) starts(f field, l *Limit) {
	if f = b.since(quota.CustomerVersion, f); !f.Exists() || l.Rate.Per == 0 {
		return
	}
	if !l.InFixedWindows() || !l.byDate() || !l.IsBudget() {
		f.KeyProblem("`starts` needs `algorithm: fixed_window`, `align: calendar` and a unit of a day or longer, without `on_disconnect: hold`")
		return
	}
	words := strings.Fields(f.Value.Value)
	ok := len(words) > 0
	if ok && strings.Contains(words[len(words)-1], ":") {
		l.phase.second, ok = parseTimeOfDay(words[len(words)-1])
		words = words[:len(words)-1]
	}
	if ok && len(words) > 0 {
		var day time.Time
		if day, ok = l.parseDay(strings.Join(words, " ")); ok {
			l.phase = l.phaseOf(day)
		}
	}
	if !ok {
		f.Want(l.startsExample())
	}
}

func parseTimeOfDay(text string) (second int, ok bool) {
	if strings.Count(text, ":") == 1 {
		text += ":00"
	}
	t, err := time.Parse(time.TimeOnly, text)
	return t.Hour()*3600 + t.Minute()*60 + t.Second(), err == nil
}

// parseDay returns a date on which a window begins, for a weekday, a day of the month, or a month with its day.
func (l *Limit) parseDay(text string) (time.Time, bool) {
	switch l.Unit {
	case UnitDay:
	case UnitWeek:
		for i := range 7 {
			day := epoch.AddDate(0, 0, i)
			if name := day.Weekday().String(); strings.EqualFold(text, name) || strings.EqualFold(text, name[:3]) {
				return day, true
			}
		}
	default:
		if n, err := strconv.Atoi(text); err == nil {
			return epoch.AddDate(0, 0, n-1), 1 <= n && n <= 31
		}
		for _, layout := range []string{"January 2", "Jan 2", "2 January", "2 Jan"} {
			if day, err := time.Parse(layout, text); err == nil && l.months() > 1 {
				return day, true
			}
		}
	}
	return time.Time{}, false
}

func (l *Limit) startsExample() string {
	switch {
	case l.Unit == UnitDay:
		return `a time like "06:00"`
	case l.Unit == UnitWeek:
		return `a weekday, a time or both, like "sunday 06:00"`
	case l.months() == 1:
		return `a day from 1 to 31, a time or both, like "17 06:00"`
	}
	return `a date, a time or both, like "April 6 06:00"`
}

// startsText returns the phase as the document writes it.
func (l *Limit) startsText() string {
	t := time.Date(2024, time.Month(1+l.phase.month), 1, 0, 0, l.phase.second, 0, time.UTC) // a year that begins on Monday
	switch {
	case l.Unit == UnitDay:
		return t.Format(time.TimeOnly)
	case l.Unit == UnitWeek:
		return t.AddDate(0, 0, l.phase.day).Format("Monday " + time.TimeOnly)
	case l.months() == 1:
		return fmt.Sprintf("%d %s", 1+l.phase.day, t.Format(time.TimeOnly))
	}
	return fmt.Sprintf("%s %d %s", t.Month(), 1+l.phase.day, t.Format(time.TimeOnly))
}
