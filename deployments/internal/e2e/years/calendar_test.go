//go:build years && linux && amd64

package years

import (
	"cmp"
	"slices"
	"time"
)

// calendar computes billing periods as the manual describes them. It shares no code with the product.
type calendar struct {
	name, unit string
	zone       *time.Location
	// anchors are those of its customers: days that some months lack, and times that some days lack or have twice.
	anchors []string
}

var (
	utcMonths = calendar{"month", "month", time.UTC,
		[]string{"2026-01-29 00:00", "2026-01-30 00:00", "2026-01-31 00:00", "2026-01-31 23:40"}}
	calendars = []calendar{
		utcMonths,
		{"berlin", "month", zone("Europe/Berlin"), []string{"2026-01-29 00:00", "2026-01-28 02:30", "2026-01-31 02:30"}},
		{"day", "day", zone("America/Santiago"), nil},                               // its clocks change at midnight
		{"week", "week", zone("Australia/Lord_Howe"), []string{"2026-01-04 00:00"}}, // by half an hour
		{"year", "year", zone("America/New_York"), []string{"2024-02-29 00:00", "2025-12-31 00:00"}},
	}
)

func zone(name string) *time.Location {
	location, err := time.LoadLocation(name)
	if err != nil {
		panic(err)
	}
	return location
}

// period returns the period around a time. The anchor may be empty.
func (c calendar) period(anchor string, at time.Time) span {
	first, err := time.Parse("2006-01-02 15:04", cmp.Or(anchor, "2024-01-01 00:00")) // a Monday
	if err != nil {
		panic(err)
	}
	n := 0
	for !c.start(first, n+1).After(at) {
		n++
	}
	return span{c.start(first, n), c.start(first, n+1)}
}

// start returns when the nth period after the anchor begins.
func (c calendar) start(anchor time.Time, n int) time.Time {
	switch c.unit {
	case "day":
		return c.instant(anchor.AddDate(0, 0, n))
	case "week":
		return c.instant(anchor.AddDate(0, 0, 7*n))
	case "year":
		n *= 12
	}
	local := anchor.AddDate(0, n, 0)
	if local.Day() != anchor.Day() { // the month is too short, so take its last day
		local = local.AddDate(0, 0, -local.Day())
	}
	return c.instant(local)
}

// instant returns when the zone's clocks show a time. If they do so twice, that is the second time. If they skip it,
// it is when they would have shown it.
func (c calendar) instant(local time.Time) time.Time {
	later := c.offset(local.Add(day))
	if at := local.Add(-later); c.offset(at) == later {
		return at
	}
	return local.Add(-c.offset(local.Add(-day)))
}

func (c calendar) offset(at time.Time) time.Duration {
	_, seconds := at.In(c.zone).Zone()
	return time.Duration(seconds) * time.Second
}

func isNearClockChange(at time.Time) bool {
	return slices.ContainsFunc(calendars, func(c calendar) bool { return c.offset(at.Add(-day)) != c.offset(at) })
}
