package billing

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// ErrNotKept means that no budget of a domain keeps the periods that a request asks for.
var ErrNotKept = errors.New("the period is no longer retained")

// maxWarnings bounds those of a page: a domain can have thousands of budgets.
const maxWarnings = 20

// periodKind says how a request chooses periods.
type periodKind uint8

const (
	currentPeriod periodKind = iota
	previousPeriod
	allPeriods
	periodOfDate   // the ones that contain a date
	periodsOfMonth // the ones that begin in a month
)

// periods chooses among the periods of accounts. It is for one call, and notes why the answer may lack some.
type periods struct {
	kind periodKind
	text string
	date time.Time // in UTC, for its year, month and day
	// asOf is the time of the books at the first page. So all pages mean the same previous period, also if one ends
	// meanwhile.
	asOf     quota.Micros
	before   map[windowOf]rules.Window
	warnings []string
	losses   []loss
	// searched has the periods that warnOfLosses has seen.
	searched map[rules.Window]bool
}

// windowOf names the window of a calendar that has a time.
type windowOf struct {
	calendar rules.Calendar
	at       quota.Micros
}

func parsePeriods(text string) (*periods, error) {
	p := &periods{text: cmp.Or(strings.ToLower(strings.TrimSpace(text)), "current"), before: map[windowOf]rules.Window{}}
	if i := slices.Index([]string{"current", "previous", "all"}, p.text); i >= 0 {
		p.kind = periodKind(i)
		return p, nil
	}
	for layout, kind := range map[string]periodKind{time.DateOnly: periodOfDate, "2006-01": periodsOfMonth} {
		if date, err := time.Parse(layout, p.text); err == nil && rules.DateOf(date).Valid() {
			p.kind, p.date = kind, date
			return p, nil
		}
	}
	return nil, wrongf("the period %.40q is invalid; use current, previous, all, a date like 2026-01-17, "+
		"or a month like 2026-01", text)
}

// zones has the time zones of limits by their names, because loading one reads a file.
var zones sync.Map

// zoneOf returns the time zone of a limit, which may be nil.
func zoneOf(l *rules.Limit) (*time.Location, error) {
	if l == nil {
		return time.UTC, nil
	}
	cached, _ := zones.Load(l.TimeZone)
	if zone, ok := cached.(*time.Location); ok {
		return zone, nil
	}
	zone, err := time.LoadLocation(l.TimeZone)
	if err != nil {
		return nil, fmt.Errorf("load the time zone of the rule on the leader: %w", err)
	}
	zones.Store(l.TimeZone, zone)
	return zone, nil
}

func (p *periods) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(p.warnings, text) && len(p.warnings) < maxWarnings {
		p.warnings = append(p.warnings, text)
	}
}

// test returns whether a date or a month chooses a window of a limit, and the first moment that it asks about. If
// two periods have a part of a date, it means the later one.
func (p *periods) test(l *rules.Limit) (chosen func(rules.Window) bool, from quota.Micros) {
	zone, err := zoneOf(l)
	if err != nil {
		zone = time.UTC
		p.warn("dates are interpreted in UTC: %v", err)
	}
	day := func(months, days int) quota.Micros {
		at := time.Date(p.date.Year(), p.date.Month()+time.Month(months), p.date.Day()+days, 0, 0, 0, 0, zone)
		return quota.Micros(at.UnixMicro())
	}
	if from = day(0, 0); p.kind == periodsOfMonth {
		to := day(1, 0)
		return func(w rules.Window) bool {
			begins := cmp.Or(w.Start, w.End-1) // the first month of a prepaid budget can lack its start
			return from <= begins && begins < to
		}, from
	}
	at := min(day(0, 1)-1, max(from, p.asOf))
	return func(w rules.Window) bool { return w.Start <= at && at < w.End }, at
}

// windowBefore returns the window of a limit that ends at a time, or has the moment before it.
func (p *periods) windowBefore(l *rules.Limit, end quota.Micros) rules.Window {
	k := windowOf{l.Calendar(), end}
	w, ok := p.before[k]
	if !ok {
		w, _ = l.WindowHere(end - 1) // test warns of a zone that is missing
		p.before[k] = w
	}
	return w
}

// reachesBefore reports whether a date or a month chooses a window of a limit before the one that begins at oldest.
func (p *periods) reachesBefore(l *rules.Limit, oldest quota.Micros) bool {
	_, from := p.test(l)
	if !l.InFixedWindows() {
		return from < oldest && l.Prepaid()
	}
	return from < oldest && (p.kind == periodOfDate || p.windowBefore(l, oldest).Start >= from)
}

// chosenPeriod is a period of an account.
type chosenPeriod struct {
	budget.Period
	closed bool
}

// hasAmounts reports whether a period of a customer has anything to invoice or to credit.
func hasAmounts(p budget.Period, c *budget.Customer) bool {
	return p.Charged != 0 || p.Unplaced != 0 || len(c.CorrectionsIn(p)) > 0
}

// of returns the periods of an account that are asked for, the oldest first.
func (p *periods) of(u budget.Usage) (all []chosenPeriod) {
	closed := u.Customer.Closed
	open := u.Counted != nil || u.Running != budget.Running{} && hasAmounts(u.Period(), &u.Customer)
	chosen := func(rules.Window) bool { return true }
	switch p.kind {
	case currentPeriod:
		closed = nil
	case previousPeriod:
		for len(closed) > 0 && closed[len(closed)-1].End > p.asOf {
			closed = closed[:len(closed)-1]
		}
		closed, open = closed[max(0, len(closed)-1):], false
	case allPeriods:
		open = open || u.Period().Charged != 0
	default:
		chosen, _ = p.test(u.Counted)
		mayHaveDropped := len(closed) == budget.KeptPeriods && u.Counted != nil
		if mayHaveDropped && p.reachesBefore(u.Counted, closed[0].Start) {
			p.warn("some customers' periods for %s are no longer retained: each keeps the last %d", p.text, budget.KeptPeriods)
		}
	}
	for _, c := range closed {
		if chosen(c.Window) && (hasAmounts(c, &u.Customer) || u.Customer.Record != nil) {
			all = append(all, chosenPeriod{c, true})
		}
	}
	running := u.Window
	if running.Start != 0 && running.End == 0 { // no calendar ends it
		running.End = math.MaxInt64
	}
	if open && chosen(running) {
		all = append(all, chosenPeriod{u.Period(), false})
	}
	return all
}

// check notes the budgets that lack the periods. The accounts cannot tell, because those of customers who have left
// are gone. It returns ErrNotKept if no customer of these budgets can have one.
func (p *periods) check(all []rules.Budget) error {
	if p.kind == currentPeriod || p.asOf == 0 {
		return nil
	}
	var windowed, gone int
	for _, b := range all {
		l, name := b.Limit, Escaped(strings.TrimSuffix(b.Limit.Class(), "#"))
		if !l.InFixedWindows() {
			if !l.Prepaid() {
				p.warn("the budget %s has no closed periods: they need `algorithm: fixed_window`", name)
			}
			continue
		}
		if windowed++; p.kind < periodOfDate {
			continue
		}
		oldest := p.asOf + 1
		for range 1 + budget.KeptPeriods {
			oldest = p.windowBefore(l, oldest).Start
		}
		if !p.reachesBefore(l, oldest) {
			continue
		}
		p.warn("the budget %s keeps %d closed periods, since %s, so some or all of %s is missing",
			name, budget.KeptPeriods, inUTC(oldest), p.text)
		if l.TakesAnchor() {
			oldest = p.windowBefore(l, oldest).Start
		}
		if last := p.lastMoment(l); last < oldest {
			gone++
		}
	}
	if gone > 0 && gone == windowed {
		return fmt.Errorf("%w: %s. Older periods are only in earlier exports and backups", ErrNotKept,
			strings.Join(p.warnings, "; "))
	}
	return nil
}

// lastMoment returns the latest time at which a window can begin that a date or a month chooses.
func (p *periods) lastMoment(l *rules.Limit) quota.Micros {
	_, from := p.test(l)
	if p.kind == periodsOfMonth {
		return from + quota.MicrosOf(p.date.AddDate(0, 1, 0).Sub(p.date)) - 1
	}
	return from
}

// inUTC formats a time for a warning.
func inUTC(t quota.Micros) string { return time.UnixMicro(int64(t)).UTC().Format(time.RFC3339) }
