package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules/typed"
)

const offset = `[+-]\d\d?(?::?\d\d)?`

var (
	// timeOfDay ends a text. Its groups are hours and minutes, seconds, the half of the day, and the zone.
	timeOfDay = regexp.MustCompile(`(?i)(?:T|,? +(?:at +)?)(\d?\d:\d\d)(:\d\d)?(?:[.,]\d+)?` +
		`(?:[ \x{a0}\x{202f}]?([AP])\.?M\b\.?)? *((?:UTC|GMT)? ?` + offset +
		`|[A-Z][\w/]*)?(?: +\(.*\)| +[A-Z]{3,5})?$`)
	zoneOffset = regexp.MustCompile(`^(?i:UTC|GMT)? ?([+-])(\d\d?):?(\d\d)?$`)

	// These find a zone in a header: Start (UTC), start_utc, StartUTC, Start (GMT+2), Start (Europe/Rome), Start (PST).
	utcInHeader = regexp.MustCompile(
		`(?:(?:^|[^\pL])(?i:utc|gmt)|\p{Ll}(?:UTC|Utc|GMT))( ?` + offset + `)?(?:$|[^\p{Ll}])`)
	placeInHeader = regexp.MustCompile(`[A-Z][a-z]+(?:/[A-Z][\w-]+)+|[+-]\d\d:\d\d`)
	shortInHeader = regexp.MustCompile(`(?i)[ _(\[]([PMCE][SD]?T|[CEW]ES?T|MES?Z|[BIJK]ST|MSK|SGT|HKT|` +
		`A[CEW][SD]T|NZ[SD]T|(?:pacific|mountain|central|eastern) time)[)\]]?$`)
)

// clock is a time of day as it is written. The zero value is none.
type clock struct{ minutes, seconds, half, zone string }

// cutClock splits a text into its date and its time of day.
func cutClock(text string) (day string, at clock) {
	if !strings.Contains(text, ":") {
		return text, clock{}
	}
	m := timeOfDay.FindStringSubmatch(text)
	if m == nil {
		return text, clock{}
	}
	at = clock{minutes: m[1], seconds: cmp.Or(m[2], ":00"), half: strings.ToUpper(m[3]), zone: m[4]}
	return text[:len(text)-len(m[0])], at
}

// zoneOf returns the zone that a text names, nil if that is none or can be several.
func zoneOf(text string) *time.Location {
	switch strings.ToUpper(text) {
	case "Z", "UTC", "GMT":
		return time.UTC
	}
	if m := zoneOffset.FindStringSubmatch(text); m != nil {
		midnight, err := typed.Time(fmt.Sprintf("2000-01-01 %s%02s:%02s", m[1], m[2], m[3]), time.UTC)
		if err != nil {
			return nil
		}
		_, seconds := midnight.Zone()
		return time.FixedZone(text, seconds)
	}
	if !strings.Contains(text, "/") {
		return nil
	}
	zone, _ := time.LoadLocation(text)
	return zone
}

// Zone returns the zone of a name like UTC, +02:00 or Europe/Rome, and nil for "".
func Zone(name string) (*time.Location, error) {
	zone := zoneOf(name)
	if zone == nil && name != "" {
		return nil, fmt.Errorf("%q is no time zone; write it like UTC, +02:00 or Europe/Rome", name)
	}
	return zone, nil
}

// headerZone is what the name of a column says about the zone of its times. A name without a zone has several meanings.
type headerZone struct {
	name string
	zone *time.Location
}

func zoneInHeader(header string) headerZone {
	if place := placeInHeader.FindString(header); zoneOf(place) != nil {
		return headerZone{place, zoneOf(place)}
	}
	if m := utcInHeader.FindStringSubmatch(header); m != nil {
		return headerZone{"UTC" + m[1], zoneOf("UTC" + m[1])}
	}
	if m := shortInHeader.FindStringSubmatch(header); m != nil {
		return headerZone{name: m[1]}
	}
	return headerZone{}
}

// NamesZone reports whether a header says in which zone its times are.
func NamesZone(header string) bool { return zoneInHeader(header).name != "" }

// moment returns a date with a time of day. Midnight without a zone is how databases and spreadsheets write a plain
// date, so it counts only in the form of ISO 8601.
func (d *Dates) moment(c Cell, date string, at clock) (string, error) {
	named, seen := d.headers[c.Name]
	if !seen {
		named = zoneInHeader(c.Name)
	}
	if at.zone != "" {
		named = headerZone{at.zone, zoneOf(at.zone)}
	}
	zone := cmp.Or(named.zone, d.Zone)
	if zone == nil && named.name != "" {
		return "", &ZoneError{cell: c, name: named.name}
	}
	layout, text := time.DateTime, date+" "+at.minutes+at.seconds
	if at.half != "" {
		layout, text = "2006-01-02 3:04:05 PM", text+" "+at.half+"M"
	}
	t, err := time.ParseInLocation(layout, text, cmp.Or(zone, time.UTC))
	switch {
	case err != nil:
		return "", fmt.Errorf("%s has a time of day that no clock shows", c)
	case zone != nil:
		return t.UTC().Format(time.RFC3339), nil
	case t.Format(time.TimeOnly) == "00:00:00" && !strings.Contains(c.text, "T00:00"):
		return date, nil
	}
	return t.Format("2006-01-02T15:04:05"), nil
}

// ZoneError means that the zone of a time has a name with several meanings, like CST.
type ZoneError struct {
	cell Cell
	name string
}

func (e *ZoneError) Error() string {
	return fmt.Sprintf("%s is in the zone %s, which has no sure meaning; write UTC, or an offset like +01:00",
		e.cell, e.name)
}
