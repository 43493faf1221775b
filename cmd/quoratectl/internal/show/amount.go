// Package show formats the values common to all quoratectl commands, such as amounts, times and names, both as text and
// as JSON.
package show

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Tokens is an amount that JSON shows as an exact decimal number.
type Tokens quota.Tokens

func (t Tokens) String() string { return quota.Tokens(t).String() }

// MarshalJSON writes whole tokens with up to six decimals.
func (t Tokens) MarshalJSON() ([]byte, error) { return []byte(t.String()), nil }

// Period returns the period of a rate as short text: "min", "10s".
func Period(ms int64) string {
	const day = 24 * time.Hour
	d := time.Duration(ms) * time.Millisecond
	for _, u := range []struct {
		length time.Duration
		name   string
	}{
		{365 * day, "year"}, {30 * day, "month"}, {7 * day, "week"}, {day, "day"},
		{time.Hour, "h"}, {time.Minute, "min"}, {time.Second, "s"},
	} {
		if d >= u.length && d%u.length == 0 {
			if n := int64(d / u.length); n > 1 {
				return strconv.FormatInt(n, 10) + u.name
			}
			return u.name
		}
	}
	return d.String()
}

// Milliseconds converts microseconds to milliseconds. A negative value means unknown, and yields nil (null in JSON).
func Milliseconds(us int64) *int64 {
	if us < 0 {
		return nil
	}
	ms := us / 1000
	return &ms
}

// Ago formats an age, or returns "" if it is unknown.
func Ago(ms *int64) string {
	if ms == nil {
		return ""
	}
	return Short(*ms) + " ago"
}

// Short returns a duration as text. It rounds to 0.1 s, and to 1 s from one minute on.
func Short(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d < time.Minute:
		text := strconv.FormatFloat(d.Seconds(), 'f', 1, 64)
		return strings.TrimSuffix(text, ".0") + "s"
	default:
		return d.Round(time.Second).String()
	}
}

// PerSecond returns a rate with at most one decimal.
func PerSecond(v float64) string {
	text := fmt.Sprintf("%.1f", v)
	return strings.TrimSuffix(text, ".0")
}

// Plural returns "1 account" or "3 accounts".
func Plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}

// NotNull returns a non-nil copy of list, so that JSON shows [] rather than null.
func NotNull(list []string) []string { return append([]string{}, list...) }
