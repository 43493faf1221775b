package rules

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// parseBudget parses the body of a rate_limit mapping.
func parseBudget(limit string) (*Limit, error) {
	set, err := Parse([]quota.Source{{Name: "a.yaml", Text: "{domain: d, descriptors: [{key: k, rate_limit: {" + limit + "}}]}"}})
	if err != nil {
		return nil, err
	}
	return set.Budgets()[0].Limit, nil
}

func windowLimit(t *testing.T, unit, settings string) *Limit {
	t.Helper()
	l, err := parseBudget(fmt.Sprintf("unit: %s, requests_per_unit: 9, quota: {algorithm: fixed_window, %s}", unit,
		settings))
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestWindowsBeginAsContractsSay(t *testing.T) {
	for _, c := range []struct {
		unit, settings string
		anchor         Date
		starts         string // in UTC
	}{
		{"day", `starts: "06:00"`, 0, "2027-02-09T06:00 2027-02-10T06:00 2027-02-11T06:00"},
		{"day", `starts: "2:30", time_zone: Europe/Berlin`, 0, "2027-03-27T01:30 2027-03-28T01:30 2027-03-29T00:30"},
		{"week", `starts: Sunday`, 0, "2027-02-07T00:00 2027-02-14T00:00"},
		{"week", `starts: "fri 17:00"`, 20260106, "2027-02-02T17:00 2027-02-09T17:00"},
		{"month", `starts: 17`, 0, "2026-12-17T00:00 2027-01-17T00:00 2027-02-17T00:00"},
		{"month", ``, 20260131, "2027-01-31T00:00 2027-02-28T00:00 2027-03-31T00:00 2027-04-30T00:00"},
		{"month", `time_zone: Asia/Tokyo`, 20260130, "2028-01-29T15:00 2028-02-28T15:00 2028-03-29T15:00"},
		{"month, unit_multiplier: 3", ``, 20261130, "2026-11-30T00:00 2027-02-28T00:00 2027-05-30T00:00"},
		{"year", `starts: April 6`, 0, "2026-04-06T00:00 2027-04-06T00:00"},
		{"year", ``, 20240229, "2027-02-28T00:00 2028-02-29T00:00 2029-02-28T00:00"},
	} {
		l := windowLimit(t, c.unit, c.settings).AnchoredAt(c.anchor)
		var starts []quota.Micros
		for _, text := range strings.Fields(c.starts) {
			at, _ := time.Parse("2006-01-02T15:04", text)
			starts = append(starts, quota.Micros(at.UnixMicro()))
		}
		for i, end := range starts[1:] {
			for _, at := range []quota.Micros{starts[i], end - 1} {
				if have, want := l.WindowAt(at), (Window{starts[i], end}); have != want {
					t.Errorf("%s, %s, anchor %s: have %v, want %v", c.unit, c.settings, c.anchor, have, want)
				}
			}
		}
	}
}

// The leader computes windows from the calendar's name and agents from the limit, so the two must agree.
func TestNamedCalendarsHaveTheWindowsOfTheirLimits(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	zones := []string{"UTC", "America/Santiago", "Australia/Lord_Howe", "Europe/Berlin"}
	for range 300 {
		unit := []string{"day", "week", "month", "month, unit_multiplier: 6", "year"}[r.IntN(5)]
		rule := windowLimit(t, unit, fmt.Sprintf(`starts: "%02d:%02d", time_zone: %s`, r.IntN(4), 30*r.IntN(2), zones[r.IntN(4)]))
		l := rule.AnchoredAt(DateOf(epoch.AddDate(54, 0, r.IntN(366))))
		at := quota.MicrosOf(57*365*day) + quota.Micros(r.Int64N(int64(quota.MicrosOf(800*day))))
		w, err := l.Calendar().At(at)
		if err != nil || w != l.WindowAt(at) || at < w.Start || at >= w.End || l.WindowAt(w.End).Start != w.End || l.Calendar().OfRule() != rule.Calendar() {
			t.Fatalf("%s at %d has %v (%v), and its limit %v", l.Calendar(), at, w, err, l.WindowAt(at))
		}
	}
}

func TestMistakesInTheTermsOfABudget(t *testing.T) {
	const window = ", requests_per_unit: 9, quota: {algorithm: fixed_window, "
	for limit, want := range map[string]string{
		"unit: day" + window + "starts: 6}":                         `a time like "06:00"`,
		"unit: day" + window + `starts: "24:00"}`:                   `a time like "06:00"`,
		"unit: week" + window + "starts: someday}":                  "a weekday",
		"unit: month" + window + "starts: 32}":                      "a day from 1 to 31",
		"unit: month" + window + "starts: [1]}":                     "a day from 1 to 31",
		"unit: hour" + window + `starts: "00:30"}`:                  "a unit of a day or longer",
		"unit: month, requests_per_unit: 9, quota: {starts: 3}":     "needs `algorithm: fixed_window`",
		"unit: month" + window + "notify_at: [0.8]}":                "like 80%",
		"unit: minute, requests_per_unit: 9, quota: {notify_at: 8}": "period of a day or longer",
		"unit: month, quota: {prepaid: true}":                       "cannot be used with `prepaid: true`",
		"quota: {prepaid: true, burst: 5}":                          "cannot be used with `prepaid: true`",
	} {
		if _, err := parseBudget(limit); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", limit, err, want)
		}
	}
}
