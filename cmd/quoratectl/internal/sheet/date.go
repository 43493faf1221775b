package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/text/textfile/dates"
)

var unixTime = regexp.MustCompile(`^(\d{9,10}|\d{12,13})(?:[.,]\d+)?$`)

// Dates parses the dates of a column. Call Observe on every cell before parsing any. The zero value parses each cell in
// isolation.
type Dates struct {
	// The Zone of the Column is also the default for times whose cell and header specify none. If it is nil, they are
	// returned without a zone.
	dates.Column
	// headers caches the time zone found in each column name.
	headers map[string]headerZone
}

// Observe narrows down the column's format with one cell.
func (d *Dates) Observe(c Cell) { d.Column.Observe(c.Plain()) }

// Date is like Dates.Date for a single cell.
func (c Cell) Date() (string, error) { return new(Dates).Date(c) }

// Date returns a cell as a date like 2026-01-17, or as a time like 2026-01-17T09:30:00. A time whose zone is known, or
// a Unix time in seconds or milliseconds, is in UTC and ends in Z.
func (d *Dates) Date(c Cell) (string, error) {
	text := c.Plain()
	if m := unixTime.FindStringSubmatch(text); m != nil {
		if isPackedTime(m[1]) {
			return "", fmt.Errorf("%s could be a Unix timestamp or a date and time; use a value like 2026-01-17T09:30:00Z", c)
		}
		n, _ := strconv.ParseInt(m[1], 10, 64) // the pattern matches only digits
		if len(m[1]) > 10 {
			n /= 1000
		}
		return time.Unix(n, 0).UTC().Format(time.RFC3339), nil
	}
	t, err := d.Parse(text)
	if err != nil {
		return "", fmt.Errorf("%s %w", c, err)
	}
	return d.format(c, t)
}

// isPackedTime reports whether digits could be YYYYMMDDhhmm or YYYYMMDDhh.
func isPackedTime(digits string) bool {
	_, err := time.Parse("200601021504"[:min(len(digits), 12)], digits)
	return err == nil && strings.HasPrefix(digits, "20")
}

// format applies the zone of the header, or the default one. Databases and spreadsheets write a plain date as midnight
// without a zone, so that counts as a time only in ISO 8601 form.
func (d *Dates) format(c Cell, t dates.Time) (string, error) {
	header := d.zoneOfHeader(c.Name)
	zone := cmp.Or(header.zone, d.Zone)
	switch {
	case t.Precision == dates.Day:
		return t.Format(time.DateOnly), nil
	case t.HasZone:
		return t.UTC().Format(time.RFC3339), nil
	case zone != nil:
		return dates.InZone(t.Time, zone).UTC().Format(time.RFC3339), nil
	case header.name != "":
		return "", fmt.Errorf("%s is in the zone %s, which %w", c, header.name, dates.ErrAmbiguousZone)
	case t.Format(time.TimeOnly) == "00:00:00" && !strings.Contains(c.text, "T00:00"):
		return t.Format(time.DateOnly), nil
	}
	return t.Format("2006-01-02T15:04:05"), nil
}

func (d *Dates) zoneOfHeader(name string) headerZone {
	if d.headers == nil {
		d.headers = map[string]headerZone{}
	}
	if _, seen := d.headers[name]; !seen {
		d.headers[name] = zoneInHeader(name)
	}
	return d.headers[name]
}
