package scenario

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// longest is the longest time in a scenario. A day of virtual time under load takes minutes, and
// random worlds have up to 31 hours.
const longest = 48 * time.Hour

// text reads a text that is not empty.
func text(f field) string {
	t, ok := f.Text()
	if ok && t == "" {
		f.Want("text")
	}
	return t
}

// duration reads a time from 0 up in the syntax of Go.
func duration(f field) quota.Micros {
	d, err := time.ParseDuration(f.Value.Value)
	if f.Value.Kind != yaml.ScalarNode || err != nil || d < 0 || d > longest {
		f.Want(fmt.Sprintf("a duration with its unit like 250ms or 1m30s, from 0s to %v", longest))
		return 0
	}
	return quota.MicrosOf(d)
}

// whole reads a whole number from low to high. Without one it returns low.
func whole(f field, low, high uint64) int64 {
	if v, ok := f.Whole(low, high); ok {
		return int64(v)
	}
	return int64(low)
}

// fraction reads a probability.
func fraction(f field) float64 {
	v, err := strconv.ParseFloat(f.Value.Value, 64)
	if f.Value.Kind != yaml.ScalarNode || err != nil || !(v >= 0 && v <= 1) {
		f.Want("a fraction from 0 to 1 like 0.05")
		return 0
	}
	return v
}

// mostDemand is the highest demand of one load: every request is an event of the run.
const mostDemand = 1e6

// perSecond reads requests a second: a number, or a number for another unit, like
// 12/minute.
func perSecond(f field) float64 {
	number, unit, other := strings.Cut(f.Value.Value, "/")
	seconds := 1.0
	if other {
		seconds = unitSeconds(unit)
	}
	v, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	v /= seconds
	if f.Value.Kind != yaml.ScalarNode || err != nil || !(v >= 0 && v <= mostDemand) || math.IsInf(seconds, 0) {
		f.Want(fmt.Sprintf("requests per second like 0.5, or for another unit like 12/minute, from 0 to %.0f per second",
			mostDemand))
		return 0
	}
	return v
}

// unitSeconds returns the length of a unit by its name, infinite for none.
func unitSeconds(name string) float64 {
	for _, u := range []rules.Unit{rules.UnitSecond, rules.UnitMinute, rules.UnitHour, rules.UnitDay} {
		if strings.TrimSpace(name) == u.String() {
			return u.Period().Duration().Seconds()
		}
	}
	return math.Inf(1)
}

// word reads one of several words.
func word(f field, known []string) string {
	if i, ok := f.Word(known, false); ok {
		return known[i]
	}
	return ""
}
