// Package dates parses dates and times as people, spreadsheets and servers write them, for imports and access logs.
//
// It never guesses at an ambiguous date, and never discards a part that it does not understand. An error continues a
// sentence that begins with the value, like "is not a valid date".
package dates

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
	"time"
)

// Precision is the smallest part that a value has.
type Precision int

// The precisions.
const (
	Day Precision = iota
	Minute
	Second
	Fraction
)

// Time is a parsed value. Without a zone, it is the wall clock time in UTC.
type Time struct {
	time.Time
	Precision Precision
	HasZone   bool
	// Order is that of a date like 1/17/2026, if no other order fits it.
	Order Order
}

// Column parses values that share a format: 1/17/2026 implies that 3/4/2026 is in March. For that, call Observe on
// every value before parsing any. The zero value parses each in isolation.
type Column struct {
	// Order is that of all dates. It is inferred if it is empty.
	Order Order
	// Among restricts the inferred order, unless it is nil. It does not apply to dates with dots.
	Among []Order
	// Zone says what an abbreviation like CST means. Without it, those are refused.
	Zone *time.Location

	// possible holds the orders consistent with all observed dates, keyed by numericDate.form.
	possible map[string][]Order
	// lastZone caches the zone names of the last value, because loading a zone reads a file.
	lastZone writtenZone
}

// Parse parses a date, with an optional time of day and zone.
func (c *Column) Parse(text string) (Time, error) {
	if t, ok := parseISO(text); ok {
		return t, nil
	}
	day, at := cutClock(text)
	date, order, err := c.day(day)
	if err != nil {
		return Time{}, err
	}
	wall, err := at.on(date)
	if err != nil {
		return Time{}, errors.New("has an invalid time of day")
	}
	t := Time{Time: wall, Precision: at.precision(), HasZone: at.rest != "", Order: order}
	if t.HasZone {
		t.Time, err = c.inWrittenZone(wall, at.rest)
	}
	return t, err
}

// isoLayouts are the usual form of logs, which must be fast, and the forms without punctuation.
var isoLayouts = []string{"2006-01-02T15:04:05Z07:00", "20060102T150405Z07", "20060102150405"}

func parseISO(text string) (Time, bool) {
	for _, layout := range isoLayouts {
		t, err := time.Parse(layout, text)
		if err != nil {
			continue
		}
		parsed := Time{Time: t, Precision: Second, HasZone: strings.Contains(layout, "Z")}
		if strings.ContainsAny(text, ".,") {
			parsed.Precision = Fraction
		}
		return parsed, true
	}
	return Time{}, false
}

// timeOfDay matches a time at the end of a string. It captures hours and minutes, seconds, AM or PM, and the remainder.
var timeOfDay = regexp.MustCompile(`(?i)(?:[T:]|,?\pZ+(?:(?:at|@) +)?)(\d?\d:\d\d)(:\d\d(?:[.,]\d+)?)?` +
	`(?:\pZ?([AP])\.?M\b\.?)?\pZ*(.*)$`)

// clock is an unparsed time of day. The zero value means that there is none.
type clock struct {
	minutes, seconds, meridiem string
	// rest is the text after the time. It must parse as a time zone.
	rest string
}

// cutClock splits a text into its date and its time of day.
func cutClock(text string) (day string, at clock) {
	if !strings.Contains(text, ":") {
		return text, clock{}
	}
	m := timeOfDay.FindStringSubmatch(text)
	if m == nil {
		return text, clock{}
	}
	at = clock{minutes: m[1], seconds: m[2], meridiem: strings.ToUpper(m[3]), rest: m[4]}
	return text[:len(text)-len(m[0])], at
}

func (at clock) precision() Precision {
	switch {
	case at.minutes == "":
		return Day
	case at.seconds == "":
		return Minute
	case len(at.seconds) == len(":00"):
		return Second
	}
	return Fraction
}

// on combines the time with a date, as a wall clock time in UTC.
func (at clock) on(date string) (time.Time, error) {
	layout := time.DateTime
	text := date + " " + cmp.Or(at.minutes, "00:00") + cmp.Or(at.seconds, ":00")
	if at.meridiem != "" {
		layout = "2006-01-02 3:04:05 PM"
		text = text + " " + at.meridiem + "M"
	}
	return time.Parse(layout, text) //nolint:wrapcheck // the caller replaces the error
}
