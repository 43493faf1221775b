package sheet

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/text/textfile/dates"
)

var (
	// These find a zone in a header: Start (UTC), start_utc, StartUTC, Start (GMT+2), Start (Europe/Rome), Start (PST).
	utcInHeader = regexp.MustCompile(
		`(?:(?:^|[^\pL])(?i:utc|gmt)|\p{Ll}(?:UTC|Utc|GMT))( ?[+-]\d\d?(?::?\d\d)?)?(?:$|[^\p{Ll}])`)
	placeInHeader = regexp.MustCompile(`[A-Z][a-z]+(?:/[A-Z][\w-]+)+|[+-]\d\d:?\d\d`)
	lastInHeader  = regexp.MustCompile(`[(\[]([^()\[\]]+)[)\]]$|[ _]((?i:[a-z]+ time)|[A-Za-z]+)$`)
	// These match what looks like the name of a zone, in brackets and as the last word.
	zoneInBrackets = regexp.MustCompile(`^[A-Z]{1,4}T$|^\p{Lu}\pL+(?: \p{Lu}\pL+)* [Tt]ime$|(?i:^local|ortszeit)`)
	zoneAsWord     = regexp.MustCompile(`^(?i:[a-z][sd]t|[ce]es?t)$`)
)

// headerZone is the zone that a column's name specifies. zone is nil if its name is ambiguous.
type headerZone struct {
	name string
	zone *time.Location
}

func zoneOf(name string) *time.Location {
	zone, _ := dates.Zone(name) // nil says enough
	return zone
}

func zoneInHeader(header string) headerZone {
	place := placeInHeader.FindString(header)
	if zone := zoneOf(place); zone != nil {
		return headerZone{place, zone}
	}
	if m := utcInHeader.FindStringSubmatch(header); m != nil {
		return headerZone{"UTC" + m[1], zoneOf("UTC" + m[1])}
	}
	m := lastInHeader.FindStringSubmatch(header)
	if m == nil {
		return headerZone{}
	}
	if zoneAsWord.MatchString(m[1]+m[2]) || zoneInBrackets.MatchString(m[1]) || isCity(m[1]) {
		return headerZone{name: m[1] + m[2]}
	}
	return headerZone{}
}

// isCity reports whether an IANA zone is named after a city like New York.
func isCity(name string) bool {
	return name != "" && slices.ContainsFunc([]string{"Africa", "America", "Asia", "Australia", "Europe", "Pacific"},
		func(area string) bool { return zoneOf(area+"/"+strings.ReplaceAll(name, " ", "_")) != nil })
}

// NamesZone reports whether a column header specifies a time zone.
func NamesZone(header string) bool { return zoneInHeader(header).name != "" }
