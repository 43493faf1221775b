package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// timeOfDay matches a time at the end of a string. It captures hours and minutes, seconds, AM or PM, and the remainder.
var timeOfDay = regexp.MustCompile(`(?i)(?:T|,? +(?:at +)?)(\d?\d:\d\d)(?:(:\d\d)(?:[.,]\d+)?)?` +
	`(?:[ \x{a0}\x{202f}]?([AP])\.?M\b\.?)? *(.*)$`)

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
	at = clock{minutes: m[1], seconds: cmp.Or(m[2], ":00"), meridiem: strings.ToUpper(m[3]), rest: m[4]}
	return text[:len(text)-len(m[0])], at
}

// on combines the time with a date, as a wall clock time in UTC.
func (at clock) on(date string) (time.Time, error) {
	layout := time.DateTime
	text := date + " " + at.minutes + at.seconds
	if at.meridiem != "" {
		layout = "2006-01-02 3:04:05 PM"
		text = text + " " + at.meridiem + "M"
	}
	return time.Parse(layout, text) //nolint:wrapcheck // the caller replaces the error
}

// inZone reinterprets a wall clock time in the given zone.
func inZone(wall time.Time, zone *time.Location) time.Time {
	return time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, zone)
}

// timestamp formats a date with a time of day. Databases and spreadsheets write a plain date as midnight without a
// zone, so that counts as a time only in ISO 8601 form.
func (d *Dates) timestamp(c Cell, date string, at clock) (string, error) {
	wall, err := at.on(date)
	if err != nil {
		return "", fmt.Errorf("%s has an invalid time of day", c)
	}
	header, seen := d.headers[c.Name]
	if !seen {
		header = zoneInHeader(c.Name)
	}
	var t time.Time
	switch {
	case at.rest != "":
		t, err = d.inZoneOfCell(c, wall, at.rest)
	case header.name != "":
		t, err = d.inZoneOfHeader(c, wall, header)
	case d.Zone != nil:
		t = inZone(wall, d.Zone)
	case wall.Format(time.TimeOnly) == "00:00:00" && !strings.Contains(c.text, "T00:00"):
		return date, nil
	default:
		return wall.Format("2006-01-02T15:04:05"), nil
	}
	if err != nil {
		return "", err
	}
	return t.UTC().Format(time.RFC3339), nil
}

// inZoneOfCell interprets a time in the zone named by the rest of its cell, which must contain nothing else.
func (d *Dates) inZoneOfCell(c Cell, wall time.Time, rest string) (time.Time, error) {
	names, ok := zonesInCell(rest)
	if ok && names[0].zone != nil {
		t := inZone(wall, names[0].zone)
		if len(names) == 1 || names[1].agrees(t) {
			return t, nil
		}
		return t, fmt.Errorf("%s has %s, which does not match the time zone %s; keep one zone, and nothing else", c,
			Typed(names[1].name), names[0].name)
	}
	if ok {
		if a, known := abbreviationOf(names[0].name); known {
			return d.inAbbreviated(c, wall, names[0].name, a)
		}
		if name, _ := inZone(wall, cmp.Or(d.Zone, time.UTC)).Zone(); name == names[0].name {
			return inZone(wall, d.Zone), nil
		}
	}
	return wall, fmt.Errorf("%s ends in %s, which is not a known time zone; remove it, "+
		"or write the zone like UTC, +01:00 or Europe/Rome", c, Typed(rest))
}

// inAbbreviated interprets a time like 1:30 PST. Abbreviations are ambiguous, so Dates.Zone must be set.
func (d *Dates) inAbbreviated(c Cell, wall time.Time, name string, a abbreviation) (time.Time, error) {
	if d.Zone == nil {
		return wall, &ZoneError{cell: c, name: name}
	}
	for _, hours := range a.hours {
		t := wall.Add(-time.Duration(hours * float64(time.Hour))).In(d.Zone)
		if _, seconds := t.Zone(); float64(seconds) == hours*3600 {
			return t, nil
		}
	}
	return wall, fmt.Errorf("%s is in %s, but %s has the offset %s at that time; specify the intended offset", c,
		name, d.Zone, inZone(wall, d.Zone).Format("-07:00"))
}

// inZoneOfHeader interprets a time in the zone named by its column header. There, a name like PST also covers daylight
// saving time.
func (d *Dates) inZoneOfHeader(c Cell, wall time.Time, header namedZone) (time.Time, error) {
	zone := cmp.Or(header.zone, d.Zone)
	if zone == nil {
		return wall, &ZoneError{cell: c, name: header.name}
	}
	t := inZone(wall, zone)
	a, known := abbreviationOf(header.name)
	fitsAfter := func(months int) bool { return a.fits(t.AddDate(0, months, 0)) }
	if known && !slices.ContainsFunc([]int{0, 3, 6, 9}, fitsAfter) {
		return t, fmt.Errorf("the header says %s, which does not match %s; specify a time zone like %s", header.name, zone,
			a.place)
	}
	return t, nil
}
