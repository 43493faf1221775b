package sheet

import (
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
	zoneDescription = regexp.MustCompile(`^[A-Z]{1,4}T$|(?i:time|zeit|heure|hora|\bora\b|tijd|czas|время|時|时|표준시)`)

	// These find a zone in a header: Start (UTC), start_utc, StartUTC, Start (GMT+2), Start (Europe/Rome), Start (PST).
	utcInHeader = regexp.MustCompile(
		`(?:(?:^|[^\pL])(?i:utc|gmt)|\p{Ll}(?:UTC|Utc|GMT))( ?` + offset + `)?(?:$|[^\p{Ll}])`)
	placeInHeader = regexp.MustCompile(`[A-Z][a-z]+(?:/[A-Z][\w-]+)+|[+-]\d\d:?\d\d`)
	lastInHeader  = regexp.MustCompile(`[(\[]([^()\[\]]+)[)\]]$|[ _]((?i:[a-z]+ time)|[A-Za-z]+)$`)
	// unknownZone matches bracketed text in a header that appears to name a time zone.
	unknownZone = regexp.MustCompile(`^[A-Z]{2,4}T$|^\p{Lu}\pL+(?: \p{Lu}\pL+)* [Tt]ime$|(?i:^local|ortszeit)`)
)

// abbreviation is a time zone abbreviation. All are treated as ambiguous, because some are shared by several zones, and
// people use the standard time name all year.
type abbreviation struct {
	// place is the most likely IANA zone.
	place string
	// hours are the UTC offsets that it can stand for.
	hours []float64
}

var abbreviations = func() map[string]abbreviation {
	all := map[string]abbreviation{}
	for place, names := range map[string]string{
		"America/Los_Angeles": "PST=-8,8 PDT=-7 PT=-8,-7", "America/Denver": "MST=-7 MDT=-6 MT=-7,-6",
		"America/Chicago": "CST=-6,8,-5 CDT=-5,-4 CT=-6,-5", "America/New_York": "EST=-5,10 EDT=-4 ET=-5,-4",
		"America/Halifax": "AST=-4,3 ADT=-3", "America/Sao_Paulo": "BRT=-3", "Europe/London": "BST=1,6",
		"Europe/Lisbon": "WET=0 WEST=1", "Europe/Berlin": "CET=1 CEST=2 MEZ=1 MESZ=2",
		"Europe/Athens": "EET=2 EEST=3", "Europe/Moscow": "MSK=3", "Asia/Kolkata": "IST=5.5,2,1",
		"Asia/Dubai": "GST=4", "Asia/Bangkok": "ICT=7", "Asia/Singapore": "SGT=8", "Asia/Hong_Kong": "HKT=8",
		"Asia/Tokyo": "JST=9", "Asia/Seoul": "KST=9", "Australia/Perth": "AWST=8",
		"Australia/Adelaide": "ACST=9.5 ACDT=10.5", "Australia/Sydney": "AEST=10 AEDT=11",
		"Pacific/Auckland": "NZST=12 NZDT=13",
	} {
		for entry := range strings.FieldsSeq(names) {
			name, offsets, _ := strings.Cut(entry, "=")
			a := abbreviation{place: place}
			for text := range strings.SplitSeq(offsets, ",") {
				hours, _ := strconv.ParseFloat(text, 64) // the literals above are valid
				a.hours = append(a.hours, hours)
			}
			all[name] = a
		}
	}
	return all
}()

// abbreviationOf looks up a name like PST or Pacific Standard Time.
func abbreviationOf(name string) (abbreviation, bool) {
	name = strings.ToUpper(name)
	if words := strings.Fields(name); strings.HasSuffix(name, " TIME") && slices.Contains(spelledZones, words[0]) {
		name = ""
		for _, word := range words {
			name += word[:1]
		}
	}
	a, ok := abbreviations[name]
	return a, ok
}

// spelledZones are the first words of zone names whose initials form their abbreviation.
var spelledZones = strings.Fields(
	"PACIFIC MOUNTAIN CENTRAL EASTERN ATLANTIC BRITISH INDIA JAPAN KOREA CHINA AUSTRALIAN")

// fits reports whether the abbreviation can stand for the offset of a time.
func (a abbreviation) fits(t time.Time) bool {
	_, seconds := t.Zone()
	return slices.Contains(a.hours, float64(seconds)/3600)
}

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

// namedZone is a zone name found in a cell or header. zone is nil if the name is ambiguous.
type namedZone struct {
	name string
	zone *time.Location
}

// zonesInCell parses the zone names after a time of day, with an unambiguous one first. ok is false if the text
// contains anything else.
func zonesInCell(text string) (all []namedZone, ok bool) {
	m := zoneParts.FindStringSubmatch(strings.ReplaceAll(text, "−", "-"))
	if m == nil {
		return nil, false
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
	return all, len(all) == 1 || len(all) == 2 && all[0].zone != nil
}

// agrees reports whether z, the second zone name in a cell, is consistent with t, which was parsed with the first.
func (z namedZone) agrees(t time.Time) bool {
	_, seconds := t.Zone()
	if z.zone != nil {
		_, ownSeconds := t.In(z.zone).Zone()
		return ownSeconds == seconds
	}
	if a, known := abbreviationOf(z.name); known {
		return a.fits(t)
	}
	return zoneOffset.MatchString(t.Location().String()) && zoneDescription.MatchString(z.name)
}

func zoneInHeader(header string) namedZone {
	place := placeInHeader.FindString(header)
	if zone := zoneOf(place); zone != nil {
		return namedZone{place, zone}
	}
	if m := utcInHeader.FindStringSubmatch(header); m != nil {
		return namedZone{"UTC" + m[1], zoneOf("UTC" + m[1])}
	}
	m := lastInHeader.FindStringSubmatch(header)
	if m == nil {
		return namedZone{}
	}
	if _, known := abbreviationOf(m[1] + m[2]); known || unknownZone.MatchString(m[1]) || isCity(m[1]) {
		return namedZone{name: m[1] + m[2]}
	}
	return namedZone{}
}

// isCity reports whether an IANA zone is named after a city like New York.
func isCity(name string) bool {
	return name != "" && slices.ContainsFunc([]string{"Africa", "America", "Asia", "Australia", "Europe", "Pacific"},
		func(area string) bool { return zoneOf(area+"/"+strings.ReplaceAll(name, " ", "_")) != nil })
}

// NamesZone reports whether a column header specifies a time zone.
func NamesZone(header string) bool { return zoneInHeader(header).name != "" }

// ZoneError means that a time has an ambiguous zone name, like CST.
type ZoneError struct {
	cell Cell
	name string
}

func (e *ZoneError) Error() string {
	return fmt.Sprintf("%s is in the zone %s, which is ambiguous; use UTC, or an offset like +01:00",
		e.cell, e.name)
}

// Place returns a zone that the name is likely to mean, or else an example.
func (e *ZoneError) Place() string {
	if a, known := abbreviationOf(e.name); known {
		return a.place
	}
	return "Europe/Rome"
}
