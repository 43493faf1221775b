package dates

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	offset   = `[+-]\d\d?(?::?\d\d)?`
	zoneName = `(?i:UTC|GMT)? ?` + offset + `|[A-Za-z ]+ [Tt]ime|\pL[\w/+-]*`
)

var (
	zoneOffset = regexp.MustCompile(`^(?i:UTC|GMT)? ?([+-])(\d\d?)(?::?(\d\d))?$`)
	// zoneParts matches one or two zone names: +0200, (PST), +0200 CEST, +09:00[Asia/Tokyo], Pacific Time (UTC-8).
	zoneParts = regexp.MustCompile(`^(` + zoneName + `)?(?: *\(([^()]+)\)| *\[([^\[\]]+)\]| +(` + zoneName + `))?$`)
	// zoneDescription matches a localized name that follows an offset: CEST, Mitteleuropäische Sommerzeit.
	zoneDescription = regexp.MustCompile(`^[A-Z]{3,5}$|(?i:time|zeit|heure|hora|\bora\b|tijd|czas|время|時|时|표준시)`)
	abbreviation    = regexp.MustCompile(`^[A-Z]{1,4}T$`)
)

// ErrAmbiguousZone means that a time has a zone name like CST, and that no zone was specified for it.
var ErrAmbiguousZone = errors.New("is ambiguous; use UTC, or an offset like +01:00")

// zoneOf returns the zone that text names, or nil if it is unknown or ambiguous.
func zoneOf(text string) *time.Location {
	switch strings.ToUpper(text) {
	case "Z", "UTC", "GMT", "COORDINATED UNIVERSAL TIME":
		return time.UTC
	}
	if m := zoneOffset.FindStringSubmatch(text); m != nil {
		hours, _ := strconv.Atoi(m[2]) // the pattern matches at most two digits
		minutes, _ := strconv.Atoi(m[3])
		if hours > 14 || minutes > 59 {
			return nil
		}
		seconds := 3600*hours + 60*minutes
		if m[1] == "-" {
			seconds = -seconds
		}
		return time.FixedZone(text, seconds)
	}
	if !strings.Contains(text, "/") {
		return nil
	}
	zone, _ := time.LoadLocation(text)
	return zone
}

// Zone parses a time zone like UTC, +02:00 or Europe/Rome. It returns nil for "".
func Zone(name string) (*time.Location, error) {
	zone := zoneOf(name)
	if zone == nil && name != "" {
		return nil, fmt.Errorf("%q is not a time zone; use a value like UTC, +02:00 or Europe/Rome", name)
	}
	return zone, nil
}

// InZone reinterprets a wall clock time in the given zone.
func InZone(wall time.Time, zone *time.Location) time.Time {
	year, month, day := wall.Date()
	return time.Date(year, month, day, wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
}

// writtenZone is the text after a time of day.
type writtenZone struct {
	text string
	// names has one or two, with an unambiguous one first. It is nil if the text contains anything else.
	names []namedZone
}

// namedZone is a zone name. zone is nil if the name is unknown or ambiguous.
type namedZone struct {
	name string
	zone *time.Location
}

func zoneNames(text string) (all []namedZone) {
	m := zoneParts.FindStringSubmatch(strings.ReplaceAll(text, "−", "-"))
	if m == nil {
		return nil
	}
	for _, name := range m[1:] {
		name = strings.TrimSpace(name)
		if name != "" {
			all = append(all, namedZone{name, zoneOf(name)})
		}
	}
	if len(all) == 2 && all[0].zone == nil {
		slices.Reverse(all)
	}
	if len(all) == 2 && all[0].zone == nil {
		return nil
	}
	return all
}

// agrees reports whether z, the second zone name of a value, is consistent with t, which was parsed with the first.
func (z namedZone) agrees(t time.Time) bool {
	name, seconds := t.Zone()
	if z.zone != nil {
		_, ownSeconds := t.In(z.zone).Zone()
		return ownSeconds == seconds
	}
	return z.name == name || zoneOffset.MatchString(t.Location().String()) && zoneDescription.MatchString(z.name)
}

// inWrittenZone interprets a time in the zone that text names, which must contain nothing else.
func (c *Column) inWrittenZone(wall time.Time, text string) (time.Time, error) {
	if text != c.lastZone.text {
		c.lastZone = writtenZone{text, zoneNames(text)}
	}
	names := c.lastZone.names
	switch {
	case len(names) == 0:
		return wall, unknownZone(text)
	case names[0].zone == nil:
		return c.inAbbreviated(wall, names[0].name)
	}
	t := InZone(wall, names[0].zone)
	if len(names) == 2 && !names[1].agrees(t) {
		return t, fmt.Errorf("has %.60q, which does not match the time zone %s; keep one zone, and nothing else",
			names[1].name, names[0].name)
	}
	return t, nil
}

// inAbbreviated interprets a time like 1:30 PST, if that is what Column.Zone is called at that time.
func (c *Column) inAbbreviated(wall time.Time, name string) (time.Time, error) {
	if c.Zone != nil {
		t, err := time.ParseInLocation(time.DateTime+" MST", wall.Format(time.DateTime)+" "+name, c.Zone)
		if called, _ := t.In(c.Zone).Zone(); err == nil && called == name {
			return t, nil
		}
	}
	switch {
	case !abbreviation.MatchString(name):
		return wall, unknownZone(name)
	case c.Zone == nil:
		return wall, fmt.Errorf("is in the zone %s, which %w", name, ErrAmbiguousZone)
	}
	return wall, fmt.Errorf("is in %s, but %s is in %s at that time; specify the intended offset", name, c.Zone,
		InZone(wall, c.Zone).Format("MST (-07:00)"))
}

func unknownZone(text string) error {
	return fmt.Errorf("ends in %.60q, which is not a known time zone; remove it, "+
		"or write the zone like UTC, +01:00 or Europe/Rome", text)
}
