package ratemodel

import (
	"testing"
	"time"
)

func TestAnIdleKeyIsDueWhatItsTwinIs(t *testing.T) {
	for algorithm, want := range map[string]int64{TokenBucket: 2000, FixedWindow: 2000, SlidingWindow: 0} {
		var now time.Duration
		m := New(func() time.Duration { return now }, 3, hourly(3600, algorithm), []Key{ann})
		m.SetRules(hourly(2000, algorithm))
		now = 2 * time.Minute
		if have := m.Claim(ann).Due; have != want {
			t.Errorf("%s: %d hits are due, want %d", algorithm, have, want)
		}
	}
}
