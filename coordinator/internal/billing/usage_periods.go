package billing

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// maxWarnings limits the warnings per page, because a domain can have thousands of budgets.
const maxWarnings = 20

// periodKind is the way in which a request selects periods.
type periodKind uint8

const (
	currentPeriod periodKind = iota
	previousPeriod
	allPeriods
	periodOfDate   // periods that contain a date
	periodsOfMonth // periods that start in a month
)

// periodFilter selects billing periods for a single call, and collects warnings about missing ones.
type periodFilter struct {
	kind periodKind
	text string
	date time.Time // in UTC; only the calendar date is used
	// asOf is the books' time when the first page was read. It keeps "previous" consistent across pages, even if a
	// period ends in between.
	asOf        quota.Micros
	windowCache map[windowKey]rules.Window
	warnings    []string
	losses      []loss
	// searched is the set of periods that warnOfLosses has already checked.
	searched map[searchedPeriod]bool
}

// windowKey is the cache key of windowBefore.
type windowKey struct {
	calendar rules.Calendar
	at       quota.Micros
}

func parsePeriodFilter(text string) (*periodFilter, error) {
	p := &periodFilter{
		text: cmp.Or(strings.ToLower(strings.TrimSpace(text)), "current"), windowCache: map[windowKey]rules.Window{},
	}
	if i := slices.Index([]string{"current", "previous", "all"}, p.text); i >= 0 {
		p.kind = periodKind(i)
		return p, nil
	}
	for layout, kind := range map[string]periodKind{time.DateOnly: periodOfDate, "2006-01": periodsOfMonth} {
		if date, err := time.Parse(layout, p.text); err == nil && rules.DateOf(date).Valid() {
			p.kind = kind
			p.date = date
			return p, nil
		}
	}
	return nil, invalidf("the period %.40q is invalid; use current, previous, all, a date like 2026-01-17, "+
		"or a month like 2026-01", text)
}

// zones caches time zones by name, because loading one reads a file.
var zones sync.Map

// zoneOf returns the time zone of l, or UTC if l is nil.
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

func (p *periodFilter) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(p.warnings, text) && len(p.warnings) < maxWarnings {
		p.warnings = append(p.warnings, text)
	}
}

// matcher returns a predicate for the windows of l that the requested date or month selects, and the earliest time
// requested. If two periods overlap a date, the later one is selected.
func (p *periodFilter) matcher(l *rules.Limit) (matches func(rules.Window) bool, from quota.Micros) {
	zone, err := zoneOf(l)
	if err != nil {
		zone = time.UTC
		p.warn("dates are interpreted in UTC: %v", err)
	}
	day := func(months, days int) quota.Micros {
		at := time.Date(p.date.Year(), p.date.Month()+time.Month(months), p.date.Day()+days, 0, 0, 0, 0, zone)
		return quota.Micros(at.UnixMicro())
	}
	from = day(0, 0)
	if p.kind == periodsOfMonth {
		to := day(1, 0)
		return func(w rules.Window) bool {
			begins := cmp.Or(w.Start, w.End-1) // the first month of a prepaid budget can lack its start
			return from <= begins && begins < to
		}, from
	}
	at := min(day(0, 1)-1, max(from, p.asOf))
	return func(w rules.Window) bool { return w.Start <= at && at < w.End }, at
}

// windowBefore returns the window of l that contains the instant just before end.
func (p *periodFilter) windowBefore(l *rules.Limit, end quota.Micros) rules.Window {
	k := windowKey{l.Calendar(), end}
	w, ok := p.windowCache[k]
	if !ok {
		w, _ = l.WindowHere(end - 1) // matcher warns about a missing zone
		p.windowCache[k] = w
	}
	return w
}

// reachesBefore reports whether the requested date or month selects a window of l that starts before oldest.
func (p *periodFilter) reachesBefore(l *rules.Limit, oldest quota.Micros) bool {
	_, from := p.matcher(l)
	if !l.InFixedWindows() {
		return from < oldest && l.Prepaid()
	}
	return from < oldest && (p.kind == periodOfDate || p.windowBefore(l, oldest).Start >= from)
}

// selectedPeriod is a period that matches the filter.
type selectedPeriod struct {
	budget.Period
	closed bool
}

// maxRows bounds the length of apply's result.
func (p *periodFilter) maxRows(u *budget.Usage) int {
	if p.kind == allPeriods || p.kind == periodsOfMonth {
		return 1 + len(u.Customer.Closed)
	}
	return 1
}

// apply returns the account's matching periods, oldest first.
func (p *periodFilter) apply(u budget.Usage) (all []selectedPeriod) {
	closed := u.Customer.Closed
	open := u.Counted != nil || u.Running != budget.Running{} && u.Customer.HasAmounts(u.Period())
	matches := func(rules.Window) bool { return true }
	switch p.kind {
	case currentPeriod:
		closed = nil
	case previousPeriod:
		for len(closed) > 0 && closed[len(closed)-1].End > p.asOf {
			closed = closed[:len(closed)-1]
		}
		closed = closed[max(0, len(closed)-1):]
		open = false
	case allPeriods:
		open = open || u.Period().Charged != 0
	default:
		matches, _ = p.matcher(u.Counted)
		if len(closed) >= budget.KeptPeriods && u.Counted != nil {
			p.warnOfDropped(u.Counted, closed[0])
		}
	}
	for _, c := range closed {
		if matches(c.Window) && (u.Customer.HasAmounts(c) || u.Customer.Record != nil) {
			all = append(all, selectedPeriod{c, true})
		}
	}
	running := u.Window
	if running.Start != 0 && running.End == 0 { // open-ended
		running.End = math.MaxInt64
	}
	if open && matches(running) {
		all = append(all, selectedPeriod{u.Period(), false})
	}
	return all
}

// formatUTC formats a time for a warning.
func formatUTC(t quota.Micros) string { return time.UnixMicro(int64(t)).UTC().Format(time.RFC3339) }
