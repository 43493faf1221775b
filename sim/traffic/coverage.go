package traffic

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A replay knows only the time that its logs cover, and every limit starts unused. This file handles the two cases in
// which that matters: logs with long gaps, and limits with longer periods than the logs.

const (
	oneDay = 24 * 3600 * quota.Second
	// longGap is the time without requests above which it is skipped, because it takes long to simulate.
	longGap = 31 * oneDay
	// longestPlayedGap is how long a gap can be, and still be played for a limit that outlasts it.
	longestPlayedGap = 366 * oneDay
	// wholePeriod is the part of a period that counts as all of it. A day's log does not begin exactly at midnight.
	wholePeriod = 0.99
)

// interval is the time between two Unix times.
type interval struct{ from, to quota.Micros }

// gap is an interval above longGap between two requests.
type gap struct {
	interval
	// outlastedBy is a rule whose usage before the gap still counts after it. If it is nil, the gap is skipped.
	outlastedBy *rules.Rule
}

// isLong reports whether a limit can be used up, and takes a day or more to reset.
func isLong(l rules.Limit) bool {
	return l.Rate.Per >= oneDay && l.RequestsPerUnit > 0 && !l.NeverDenies() && !l.Prepaid()
}

// longLimits calls f with each such limit of the rules that requests have matched so far.
func (s *shapes) longLimits(f func(*rules.Rule, *rules.Limit)) {
	for _, r := range s.set.Rules() {
		for i := range r.Limits {
			if s.longRules[r] && isLong(r.Limits[i]) {
				f(r, &r.Limits[i])
			}
		}
	}
}

func (s *shapes) newGap(from, to quota.Micros) gap {
	g := gap{interval: interval{from, to}}
	if to-from > longestPlayedGap {
		return g
	}
	s.longLimits(func(r *rules.Rule, l *rules.Limit) {
		if outlasts(l, g.interval) {
			g.outlastedBy = r
		}
	})
	return g
}

// outlasts reports whether usage of a limit at the start of an interval can still count at its end.
func outlasts(l *rules.Limit, i interval) bool {
	if l.InFixedWindows() {
		return l.WindowAt(i.from).End > i.to
	}
	periodsToRefill := max(1, float64(l.Burst)/float64(l.Rate.Tokens))
	return periodsToRefill*float64(l.Rate.Per) > float64(i.to-i.from)
}

// maxGapWarnings is how many gaps the report names.
const maxGapWarnings = 3

func (t *totals) gapWarnings() (all []string) {
	for _, g := range t.gaps[:min(len(t.gaps), maxGapWarnings)] {
		outcome := "The replay shortened it to nothing, and all limits start unused after it."
		if g.outlastedBy != nil {
			outcome = "It was not shortened, because usage of " + g.outlastedBy.ID + " still counts after it."
		}
		days := int((g.to - g.from + oneDay/2) / oneDay)
		all = append(all, fmt.Sprintf("The logs have a gap of %s days, from %s to %s. %s", number(days),
			utc(g.from).Format(time.DateTime), utc(g.to).Format(time.DateTime), outcome))
	}
	if more := len(t.gaps) - maxGapWarnings; more > 0 {
		all = append(all, fmt.Sprintf("Further gaps of over %d days: %s.", longGap/oneDay, number(more)))
	}
	return all
}

// covered returns the intervals between the gaps.
func (t *totals) covered() (all []interval) {
	from := t.from
	for _, g := range t.gaps {
		all = append(all, interval{from, g.from})
		from = g.to
	}
	return append(all, interval{from, max(from, t.to)})
}

// hasWholePeriod reports whether an interval includes a whole period of a limit. For a calendar month, it is not enough
// to be a month long: from the 15th to the 15th, no counter gets more than half a month's requests.
func (i interval) hasWholePeriod(l *rules.Limit) bool {
	if !l.InFixedWindows() {
		return float64(i.to-i.from) >= wholePeriod*float64(l.Rate.Per)
	}
	first := l.WindowAt(i.from)
	isCovered := func(w rules.Window) bool {
		return float64(min(i.to, w.End)-max(i.from, w.Start)) >= wholePeriod*float64(w.Length())
	}
	return isCovered(first) || isCovered(l.WindowAt(first.End))
}

// periodWarnings names the limits of which the logs have no whole period.
func (t *totals) periodWarnings() []string {
	covered := t.covered()
	var names []string
	t.shapes.longLimits(func(r *rules.Rule, l *rules.Limit) {
		if !slices.ContainsFunc(covered, func(i interval) bool { return i.hasWholePeriod(l) }) {
			names = append(names, fmt.Sprintf("%s (%s)", r.ID, l))
		}
	})
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The logs do not cover a whole period of %s. A budget starts unused in a replay, "+
		"so it may deny far more than is shown. Replay the logs of a whole period.", list(names, ", "))}
}
