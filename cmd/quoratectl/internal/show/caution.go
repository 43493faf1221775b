package show

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Caution says why strict rate limits can deny too much after an edit.
func Caution(c *quoratev1.Caution) string {
	reason := c.GetReason()
	if reason == "" {
		reason = "the census of the keys in use still waits for " + strings.Join(c.GetAwaited(), ", ")
	}
	return "after an edit, strict rate limits can deny too much until they have refilled, because " + reason
}

// Shortfalls returns a line for each rule that can deny too much, with those that take longest first.
func Shortfalls(c *quoratev1.Caution) (lines []string) {
	short := c.GetShortUs()
	longestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(short[b], short[a]), cmp.Compare(a, b)) }
	for _, rule := range slices.SortedFunc(maps.Keys(short), longestFirst) {
		lines = append(lines, fmt.Sprintf("%s: for up to %s", rule, roundUp(time.Duration(short[rule])*time.Microsecond)))
	}
	return lines
}

// roundUp returns a duration in whole seconds or, from two minutes on, in whole minutes.
func roundUp(d time.Duration) string {
	if d < 2*time.Minute {
		return fmt.Sprintf("%d s", (d+time.Second-1)/time.Second)
	}
	return fmt.Sprintf("%d min", (d+time.Minute-1)/time.Minute)
}
