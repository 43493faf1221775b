package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Align says where the windows of a fixed window begin.
type Align uint8

const (
	// AlignCalendar begins days at midnight, weeks on Monday, and months and years on their
	// first day, in a time zone.
	AlignCalendar Align = iota
	// AlignEpoch divides the time since the Unix epoch into blocks of the unit's length, as
	// envoyproxy/ratelimit does. So a week begins on Thursday, and a month has 30 days.
	AlignEpoch
)

var alignNames = []string{"calendar", "epoch"}

// String returns the alignment as the document writes it.
func (a Align) String() string { return nameOf(alignNames, int(a)) }

// Window is one fixed window of a limit: from Start until before End, in Unix time. Both
// are whole seconds. The zero Window means that there is no window.
type Window struct{ Start, End quota.Micros }

// IsZero reports whether w is no window.
func (w Window) IsZero() bool { return w == Window{} }

// Length returns how long the window is.
func (w Window) Length() quota.Micros { return w.End - w.Start }

// windows is what WindowAt needs to find the windows of a limit.
type windows struct {
	zone *time.Location         // nil in a set of Accepted
	last atomic.Pointer[Window] // the last result
}

// InFixedWindows reports whether the limit counts in fixed windows. Each window has its own key.
func (l *Limit) InFixedWindows() bool { return l.Algorithm == FixedWindow }

// WindowAt returns the window of a time. The limit must count in fixed windows, and its set
// must come from Parse.
func (l *Limit) WindowAt(unix quota.Micros) Window {
	if !l.byDate() {
		start := unix - (unix%l.Rate.Per+l.Rate.Per)%l.Rate.Per
		return Window{start, start + l.Rate.Per}
	}
	if w := l.windows.last.Load(); w != nil && w.Start <= unix && unix < w.End {
		return *w
	}
	w := l.calendarWindow(unix, l.windows.zone)
	l.windows.last.Store(&w)
	return w
}

// WindowHere is WindowAt for the limits of any set. It looks up the time zone on this machine, so the result
// must not count in the ledger.
func (l *Limit) WindowHere(unix quota.Micros) (Window, error) {
	if !l.byDate() {
		return l.WindowAt(unix), nil
	}
	zone, err := time.LoadLocation(l.TimeZone)
	if err != nil {
		return Window{}, fmt.Errorf("find the current window: %w", err)
	}
	return l.calendarWindow(unix, zone), nil
}

// byDate reports whether windows follow the calendar. Windows shorter than a day do not: they
// are counted from the Unix epoch with both alignments.
func (l *Limit) byDate() bool {
	return l.Align == AlignCalendar && l.Unit.Period() >= quota.MicrosOf(day)
}

// calendarWindow returns the window of a time if windows follow the calendar.
func (l *Limit) calendarWindow(unix quota.Micros, zone *time.Location) Window {
	year, month, date := onDate(unix, zone)
	begin := func(n int) quota.Micros { return l.phase.on(year, month, date+n, zone) }
	switch l.Unit {
	case UnitWeek:
		date += l.phase.day - sinceMonday(time.Date(year, month, date, 0, 0, 0, 0, time.UTC))
		begin = func(n int) quota.Micros { return l.phase.on(year, month, date+7*n, zone) }
	case UnitMonth, UnitYear:
		every := l.months()
		month += time.Month(l.phase.month - (int(month)-1)%every)
		begin = func(n int) quota.Micros { return l.phase.in(year, month+time.Month(n*every), zone) }
	}
	// If clocks change at midnight, a time can be before the midnight of its date, or after
	// the next one.
	n := 0
	for begin(n) > unix {
		n--
	}
	for begin(n+1) <= unix {
		n++
	}
	return Window{begin(n), begin(n + 1)}
}

var epoch = time.Date(1970, time.January, 1, 0, 0, 0, 0, time.UTC)

// onDate returns the date of a Unix time in a zone.
func onDate(unix quota.Micros, zone *time.Location) (year int, month time.Month, date int) {
	return epoch.Add(unix.Duration()).In(zone).Date()
}

// midnight returns when a date begins in a zone. A clock change can make that one o'clock. If
// a zone has skipped the date, the result is the begin of the next date.
func midnight(year int, month time.Month, date int, zone *time.Location) quota.Micros {
	want := time.Date(year, month, date, 0, 0, 0, 0, time.UTC)
	t := time.Date(year, month, date, 0, 0, 0, 0, zone)
	y, m, d := t.Date()
	if time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Before(want) {
		// A clock change has skipped this midnight, and time.Date returned a time before
		// the change. The date begins at the change.
		if _, change := t.ZoneBounds(); !change.IsZero() {
			t = change
		}
	}
	return quota.MicrosOf(t.Sub(epoch).Truncate(time.Second))
}

// canHave reports whether w can be a window of the limit. It looks up no time zones, so that
// the answer is the same on every machine.
func (l *Limit) canHave(w Window) bool {
	length := w.Length()
	switch {
	case !l.InFixedWindows():
		return w.IsZero()
	case w.IsZero():
		return false
	case !l.byDate():
		return l.WindowAt(w.Start) == w
	case l.TimeZone == utc:
		return l.calendarWindow(w.Start, time.UTC) == w
	}
	// No clock change was larger than a move across the date line, which is 24 hours.
	const change = 25 * time.Hour
	least, most := l.Unit.Period(), l.Unit.Period()
	switch l.Unit {
	case UnitMonth:
		least, most = quota.MicrosOf(28*day), quota.MicrosOf(31*day)
	case UnitYear:
		most += quota.MicrosOf(day)
	}
	least, most = least*quota.Micros(l.Multiplier), most*quota.Micros(l.Multiplier)
	return length >= least-quota.MicrosOf(change) && length <= most+quota.MicrosOf(change)
}

// AnyWindow returns one of the limit's fixed windows, or the zero Window if it has none.
func (l *Limit) AnyWindow() Window {
	switch {
	case !l.InFixedWindows():
		return Window{}
	case l.byDate():
		return l.calendarWindow(0, time.UTC)
	}
	return l.WindowAt(0)
}

// WindowOf returns the fixed window in a key, or the zero Window if there is none.
func WindowOf(k quota.Key) Window {
	i := strings.LastIndexByte(string(k), '#')
	if i < 0 || !strings.Contains(string(k[:i]), "#") {
		return Window{}
	}
	w, _ := parseWindow(string(k[i+1:]))
	return w
}

// appendWindow appends the encoding of a window in keys.
func appendWindow(dst []byte, w Window) []byte {
	dst = strconv.AppendInt(dst, int64(w.Start/quota.Second), 10)
	return strconv.AppendInt(append(dst, '+'), int64(w.Length()/quota.Second), 10)
}

// maxSeconds bounds the numbers in the encoding of a window, so that nothing overflows. Windows
// can begin until the year 2242.
const maxSeconds = 1 << 33

// parseWindow decodes what appendWindow writes. It accepts no other spelling.
func parseWindow(text string) (w Window, ok bool) {
	at, length, ok := strings.Cut(text, "+")
	if !ok {
		return Window{}, false
	}
	start, err1 := strconv.ParseInt(at, 10, 64)
	span, err2 := strconv.ParseInt(length, 10, 64)
	if err1 != nil || err2 != nil || start <= -maxSeconds || start >= maxSeconds || span <= 0 || span >= maxSeconds ||
		strconv.FormatInt(start, 10) != at || strconv.FormatInt(span, 10) != length {
		return Window{}, false
	}
	w.Start = quota.Micros(start) * quota.Second
	w.End = w.Start + quota.Micros(span)*quota.Second
	return w, true
}

// Calendar identifies the window boundaries of a fixed-window budget, like "1 month Europe/Berlin" or "86400 second
// epoch". It is empty for other algorithms. A phase is appended as " month/day/second", and a customer's anchor as "
// @month/day[/second]". The format is stored in the Raft log and must not change.
type Calendar string

const epochZone, anchorMark = "epoch", " @"

// Calendar returns the budget's calendar.
func (l *Limit) Calendar() Calendar { return l.calendar }

func (l *Limit) buildCalendar() Calendar {
	switch {
	case !l.InFixedWindows():
		return ""
	case !l.byDate():
		return epochCalendar(l.Rate.Per)
	}
	name := fmt.Sprintf("%d %s %s", l.Multiplier, l.Unit, l.TimeZone)
	if p := l.phase; p != (phase{}) {
		name += fmt.Sprintf(" %d/%d/%d", p.month, p.day, p.second)
	}
	return Calendar(name)
}

// OfRule returns the calendar without a customer's anchor.
func (c Calendar) OfRule() Calendar {
	name, _, _ := strings.Cut(string(c), anchorMark)
	return Calendar(name)
}

func epochCalendar(length quota.Micros) Calendar {
	return Calendar(fmt.Sprintf("%d %s %s", length/quota.Second, UnitSecond, epochZone))
}

// At returns the window that contains a time. It uses the local time zone database, so the ledger, which must be
// deterministic, must not call it.
func (c Calendar) At(unix quota.Micros) (Window, error) {
	l := Limit{Algorithm: FixedWindow}
	unit := ""
	name, anchor, anchored := strings.Cut(string(c), anchorMark)
	n, _ := fmt.Sscanf(name, "%d %s %s %d/%d/%d",
		&l.Multiplier, &unit, &l.TimeZone, &l.phase.month, &l.phase.day, &l.phase.second)
	anchorFields, _ := fmt.Sscanf(anchor, "%d/%d/%d %s", &l.phase.month, &l.phase.day, &l.phase.second, &l.TimeZone)
	malformed := n != 3 && n != 6 || anchored && anchorFields < 2
	if malformed || l.Multiplier == 0 || !slices.Contains(unitsByLength, unit) {
		return Window{}, fmt.Errorf("%q is not a valid calendar", c)
	}
	l.Unit = Unit(slices.Index(unitNames, unit))
	l.Rate.Per = l.Unit.Period() * quota.Micros(l.Multiplier)
	return l.WindowHere(unix)
}
