// Package typed parses human-readable amounts, units and times, including those that commands print. Flags, queries and
// files all use it, so they accept the same syntax.
//
// Errors quote the input and show the expected format.
package typed

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var digits = regexp.MustCompile(`^[0-9]+(_[0-9]+)*$`)

// Number parses an integer from 0 to maximum, like 1000 or 1_000. It rejects 1,000 and 1.000, whose meaning depends on
// the locale.
func Number(text string, maximum uint64) (uint64, error) {
	trimmed := strings.TrimSpace(text)
	if !digits.MatchString(trimmed) {
		return 0, fmt.Errorf("%s is not a whole number; use a value like 1000 or 1_000", quote(text))
	}
	n, err := strconv.ParseUint(strings.ReplaceAll(trimmed, "_", ""), 10, 64)
	if err != nil || n > maximum {
		return 0, fmt.Errorf("%s is too large: the maximum is %d", quote(text), maximum)
	}
	return n, nil
}

const day = 24 * time.Hour

// units lists the singular names of each unit. As in rules, a month is 30 days and a year 365.
var units = []struct {
	length time.Duration
	names  []string
}{
	{time.Millisecond, []string{"millisecond", "msec", "ms"}},
	{time.Second, []string{"second", "sec", "s"}},
	{time.Minute, []string{"minute", "min", "m"}},
	{time.Hour, []string{"hour", "hr", "h"}},
	{day, []string{"day", "d"}},
	{7 * day, []string{"week", "wk", "w"}},
	{30 * day, []string{"month", "mon", "mo"}},
	{365 * day, []string{"year", "yr", "y"}},
}

func parseUnit(word string) (time.Duration, error) {
	if word == "M" {
		return 0, errors.New("the unit `M` could mean a minute or a month; use min or month")
	}
	name := strings.ToLower(word)
	if len(name) > 2 {
		name = strings.TrimSuffix(name, "s")
	}
	for _, u := range units {
		if slices.Contains(u.names, name) {
			return u.length, nil
		}
	}
	return 0, fmt.Errorf("%s is not a unit; use second, minute, hour, day, week, month or year", quote(word))
}

var durationTerm = regexp.MustCompile(`^([0-9]+)(\.[0-9]+)? *(\pL+) *`)

// Duration extends time.ParseDuration with longer units and unit names: 3d, 1d12h, 2 weeks, 90 MIN.
func Duration(text string) (time.Duration, error) {
	rest := strings.TrimSpace(text)
	if d, err := time.ParseDuration(rest); err == nil {
		return d, nil
	}
	var sum time.Duration
	for first := true; first || rest != ""; first = false {
		m := durationTerm.FindStringSubmatch(rest)
		if m == nil {
			return 0, fmt.Errorf("%s is not a duration; use a number with a unit, like 250ms, 90m, 24h or 3d", quote(text))
		}
		length, err := parseUnit(m[3])
		if err != nil {
			return 0, err
		}
		whole, err := strconv.ParseInt(m[1], 10, 64)
		if err != nil || whole >= int64((math.MaxInt64-sum)/length) {
			return 0, fmt.Errorf("%s is too long: the maximum is 290 years", quote(text))
		}
		fraction, _ := strconv.ParseFloat("0"+m[2], 64) // validated by the regexp
		sum += time.Duration(whole)*length + time.Duration(math.Round(fraction*float64(length)))
		rest = rest[len(m[0]):]
	}
	return sum, nil
}

// Period parses a unit or a positive Duration: minute, MINUTES, m, 60s, 5 minutes, 1d.
func Period(text string) (time.Duration, error) {
	trimmed := strings.TrimSpace(text)
	if !strings.ContainsAny(trimmed, "0123456789") {
		return parseUnit(trimmed)
	}
	d, err := Duration(trimmed)
	if err == nil && d <= 0 {
		return 0, fmt.Errorf("%s is not a valid period: it must be longer than zero", quote(text))
	}
	return d, err
}

var rateSeparator = regexp.MustCompile(`/|(?i: per )`)

// Rate parses a Number of requests per Period: 200/minute, 200/m, 1_000/1d, 500 per 5 minutes.
func Rate(text string) (requests uint32, period time.Duration, err error) {
	parts := rateSeparator.Split(text, 2)
	if len(parts) < 2 {
		return 0, 0, fmt.Errorf("%s has no period; use REQUESTS/UNIT, like 200/minute", quote(text))
	}
	n, err := Number(parts[0], math.MaxUint32)
	if err != nil {
		return 0, 0, err
	}
	period, err = Period(parts[1])
	if err != nil {
		return 0, 0, err
	}
	return uint32(n), period, nil
}

// quote escapes and truncates input for an error message.
func quote(text string) string {
	q := fmt.Sprintf("%.60q", text)
	return "`" + q[1:len(q)-1] + "`"
}
