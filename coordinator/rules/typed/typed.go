// Package typed reads amounts, units and times as people type them and as commands print them. Flags, queries and
// files share it, so what works in one place works in all.
//
// An error names the text and says how to write it.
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

// Number reads a whole number from 0 to most, like 1000 or 1_000. It refuses 1,000 and 1.000, which are one in some
// countries and a thousand in others.
func Number(text string, most uint64) (uint64, error) {
	bare := strings.TrimSpace(text)
	if !digits.MatchString(bare) {
		return 0, fmt.Errorf("%s is not a whole number; use a value like 1000 or 1_000", quote(text))
	}
	n, err := strconv.ParseUint(strings.ReplaceAll(bare, "_", ""), 10, 64)
	if err != nil || n > most {
		return 0, fmt.Errorf("%s is too large: the maximum is %d", quote(text), most)
	}
	return n, nil
}

const day = 24 * time.Hour

// units has the spellings of each unit in the singular. A month has 30 days and a year 365, as in rules.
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

func unit(word string) (time.Duration, error) {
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

var term = regexp.MustCompile(`^([0-9]+)(\.[0-9]+)? *(\pL+) *`)

// Duration reads what time.ParseDuration reads, and also longer units and words: 3d, 1d12h, 2 weeks, 90 MIN.
func Duration(text string) (time.Duration, error) {
	rest := strings.TrimSpace(text)
	if d, err := time.ParseDuration(rest); err == nil {
		return d, nil
	}
	var sum time.Duration
	for first := true; first || rest != ""; first = false {
		m := term.FindStringSubmatch(rest)
		if m == nil {
			return 0, fmt.Errorf("%s is not a duration; use a number with a unit, like 250ms, 90m, 24h or 3d", quote(text))
		}
		length, err := unit(m[3])
		if err != nil {
			return 0, err
		}
		whole, err := strconv.ParseInt(m[1], 10, 64)
		if err != nil || whole >= int64((math.MaxInt64-sum)/length) {
			return 0, fmt.Errorf("%s is too long: the maximum is 290 years", quote(text))
		}
		fraction, _ := strconv.ParseFloat("0"+m[2], 64) // term has checked it
		sum += time.Duration(whole)*length + time.Duration(math.Round(fraction*float64(length)))
		rest = rest[len(m[0]):]
	}
	return sum, nil
}

// Period reads a unit or a Duration above zero: minute, MINUTES, m, 60s, 5 minutes, 1d.
func Period(text string) (time.Duration, error) {
	bare := strings.TrimSpace(text)
	if !strings.ContainsAny(bare, "0123456789") {
		return unit(bare)
	}
	d, err := Duration(bare)
	if err == nil && d <= 0 {
		return 0, fmt.Errorf("%s is not a valid period: it must be longer than zero", quote(text))
	}
	return d, err
}

var per = regexp.MustCompile(`/|(?i: per )`)

// Rate reads a Number of requests and their Period: 200/minute, 200/m, 1_000/1d, 500 per 5 minutes.
func Rate(text string) (requests uint32, period time.Duration, err error) {
	parts := per.Split(text, 2)
	if len(parts) < 2 {
		return 0, 0, fmt.Errorf("%s has no period; use REQUESTS/UNIT, like 200/minute", quote(text))
	}
	n, err := Number(parts[0], math.MaxUint32)
	if err != nil {
		return 0, 0, err
	}
	if period, err = Period(parts[1]); err != nil {
		return 0, 0, err
	}
	return uint32(n), period, nil
}

// quote puts a text into a message, on one line and not too long.
func quote(text string) string {
	q := fmt.Sprintf("%.60q", text)
	return "`" + q[1:len(q)-1] + "`"
}
