package shrink

import (
	"strings"
	"testing"
)

func TestStepsKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	const all = "abcdefghijklmnopqrstuvwxyz"
	has := strings.Contains
	for _, c := range []struct {
		name  string
		fails func(string) bool
		want  string
	}{
		{"no step", func(string) bool { return true }, ""},
		{"every step", func(s string) bool { return s == all }, all},
		{"steps far apart", func(s string) bool { return has(s, "a") && has(s, "m") && has(s, "z") }, "amz"},
		{"z is needed only beside a", func(s string) bool { return has(s, "b") && (has(s, "z") || !has(s, "a")) }, "b"},
	} {
		steps := []byte(all)
		have := Steps(steps, func(s []byte) bool { return c.fails(string(s)) })
		if string(have) != c.want {
			t.Errorf("%s: have %q, want %q", c.name, have, c.want)
		}
		if string(steps) != all {
			t.Errorf("%s: the input has become %q", c.name, steps)
		}
	}
}
