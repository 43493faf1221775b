package traffic

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
)

const secondsOfDay = 86400

func TestLogsShorterThanABudgetsPeriodAreWarnedOf(t *testing.T) {
	const bucket = "{unit: month, requests_per_unit: 1000, quota: {algorithm: token_bucket}}"
	const monthly = "{unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}"
	const daily = "{unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window}}"
	// The days count from 15 December.
	const fortnightly = "{unit: day, unit_multiplier: 14, requests_per_unit: 1000, " +
		"quota: {algorithm: fixed_window, align: epoch}}"
	for _, c := range []struct {
		reason, limit string
		days          []float64
		isWarned      bool
	}{
		{"a week of a month", monthly, []float64{0, 7}, true},
		{"two halves of months", monthly, []float64{0, 17, 33}, true},
		{"all of January", monthly, []float64{16, 30, 48}, false},
		{"January is a gap", monthly, []float64{16, 49}, true},
		{"a week of a bucket", bucket, []float64{0, 7}, true},
		{"a bucket's period", bucket, []float64{0, 15, 31}, false},
		{"a week of 14 days", fortnightly, []float64{0, 7}, true},
		{"a day, but for minutes", daily, []float64{0.001, 0.999}, false},
		{"half a day", daily, []float64{0, 0.5}, true},
		{"a meter denies nothing", "{unit: month, quota: {meter: true}}", []float64{0, 0.01}, false},
		{"a rate limit", "{unit: hour, requests_per_unit: 1000}", []float64{0, 0.01}, false},
	} {
		var seconds []int
		for _, d := range c.days {
			seconds = append(seconds, int(d*secondsOfDay))
		}
		unmatched := "\n- {key: user, value: bob, rate_limit: {unit: year, requests_per_unit: 1000}}"
		r := playText(t, Options{Rules: document("- {key: user, rate_limit: " + c.limit + "}" + unmatched)},
			lines("ann", seconds...))
		have := fmt.Sprint(r.Warnings)
		if strings.Contains(have, "whole period of shop/user (") != c.isWarned || strings.Contains(have, "bob") {
			t.Errorf("%s: have %s", c.reason, have)
		}
	}
}

// Without the skip, the ten years would take an hour.
func TestALongGapIsSkipped(t *testing.T) {
	const later = 3650 * secondsOfDay
	rules := document("- {key: user, rate_limit: {unit: month, requests_per_unit: 5, quota: {algorithm: fixed_window}}}")
	before := slices.Repeat([]int{0}, 7)
	after := slices.Repeat([]int{later}, 9)
	dir := write(t, map[string]string{
		"one":      lines("ann", slices.Concat(before, after)...),
		"reversed": lines("ann", slices.Concat(after, before)...),
		"part.1":   lines("ann", before...),
		"part.2":   lines("ann", after...),
	})
	for _, files := range []string{"one", "reversed", "part.*"} {
		inputs, err := Inputs([]string{dir + "/" + files})
		must(t, err)
		r, err := Play(t.Context(), Options{Rules: rules, Inputs: inputs})
		must(t, err)
		const warning = "a gap of 3,650 days, from 2025-12-15 00:00:00 to 2035-12-13 00:00:00. The replay shortened it"
		if r.Requests != 16 || r.Denied != 2+4 || !strings.Contains(fmt.Sprint(r.Warnings), warning) {
			t.Errorf("%s: have %d of %d denied, and %q", files, r.Denied, r.Requests, r.Warnings)
		}
		if end := time.Unix(monday+later, 0); !r.To.Truncate(time.Second).Equal(end) || !r.Keys[0].WorstMinute.Equal(end) {
			t.Errorf("%s: have the end %v and the worst minute %v, want %v", files, r.To, r.Keys[0].WorstMinute, end)
		}
	}
}

func TestAGapIsPlayedIfUsageOutlastsIt(t *testing.T) {
	const february = (monday + 50*secondsOfDay) * 1e6
	for limit, want := range map[string]bool{
		"{unit: year, requests_per_unit: 9, quota: {algorithm: fixed_window}}":                      true,
		"{unit: month, unit_multiplier: 3, requests_per_unit: 9, quota: {algorithm: fixed_window}}": false,
		"{unit: month, unit_multiplier: 3, requests_per_unit: 9}":                                   true,
		"{unit: month, requests_per_unit: 9}":                                                       false,
	} {
		set, err := rules.Parse(document("- {key: user, rate_limit: " + limit + "}"))
		must(t, err)
		s := &shapes{set: set, longRules: map[*rules.Rule]bool{set.Rules()[0]: true}}
		if have := s.newGap(february, february+60*oneDay).outlastedBy != nil; have != want {
			t.Errorf("%s outlasts 60 days from February on: have %t, want %t", limit, have, want)
		}
	}
}
