package redisbucket

import (
	"testing"
	"time"
)

func TestTheOldestWaitHoldsAClaim(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	for _, c := range []struct {
		why, holder string
		age, life   time.Duration
		behind      bool
	}{
		{"the first", "ann", time.Hour, time.Hour, false},
		{"a younger one", "bob", 0, time.Hour, true},
		{"an older one only looks", "eve", 2 * time.Hour, 0, false},
		{"the look has ended nothing", "bob", 0, 0, true},
		{"an older one takes over", "eve", 2 * time.Hour, time.Hour, false},
		{"the first has lost it", "ann", time.Hour, 0, true},
		{"the holder leaves", "eve", 2 * time.Hour, 0, false},
		{"it is free", "bob", 0, time.Microsecond, false},
		{"it has expired", "joe", 0, 0, false},
	} {
		left, err := s.Claim(t.Context(), "name", c.holder, c.age, c.life)
		if err != nil || (left > 0) != c.behind {
			t.Errorf("%s: have %v, %v", c.why, left, err)
		}
	}
}
