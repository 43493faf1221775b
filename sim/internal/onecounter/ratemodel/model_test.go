package ratemodel

import (
	"testing"
	"time"
)

var ann = Key{"api", "acme", "ann"}

func hourly(requests int64, algorithm string) Rules {
	return Rules{{Key{"api", Any, Any}, Limit{Rate{requests, time.Hour}, requests, algorithm, Strict, 0.9}}}
}

// Ann spends 1,000 of 3,600 an hour in a cluster of three regions. Then something is edited, and time passes.
func TestWhatAKeyMayAndMustGet(t *testing.T) {
	nothing := func(*Model) {}
	setTo := func(requests int64) func(*Model) {
		return func(m *Model) { m.SetRules(hourly(requests, TokenBucket)) }
	}
	for _, c := range []struct {
		name, algorithm string
		edit            func(*Model)
		after           time.Duration
		least, most     int64
	}{
		{"a bucket refills", TokenBucket, nothing, time.Minute, 2600, 2660},
		{"up to its burst", TokenBucket, nothing, 2 * time.Hour, 3600, 3600},
		{"a sliding window does not", SlidingWindow, nothing, 59 * time.Minute, 2600, 2600},
		{"a fixed window ends", FixedWindow, nothing, time.Hour, 3600, 3600},
		{"a raise keeps the usage", TokenBucket, setTo(7200), time.Minute, 6078, 6320},
		{"the old limit applies during a rollout", TokenBucket, setTo(0), time.Second, 0, 2601},
		{"but not after it", TokenBucket, setTo(0), time.Minute, 0, 0},
		{"a lowered limit can be short", TokenBucket, setTo(2000), time.Minute, 0, 2000},
		{"until it has refilled", TokenBucket, setTo(2000), 63 * time.Minute, 2000, 2000},
		{"a reset gives one burst", TokenBucket, func(m *Model) { m.ResetKey(ann) }, time.Minute, 3600, 3600},
		{"the bound holds without a quorum", TokenBucket, (*Model).LoseQuorum, time.Minute, 0, 2660},
	} {
		var now time.Duration
		m := New(func() time.Duration { return now }, 3, hourly(3600, c.algorithm), []Key{ann})
		m.Ask(ann)
		if err := m.Admit(ann, now, 1000); err != nil {
			t.Fatal(err)
		}
		now = time.Microsecond
		c.edit(m)
		now = c.after
		if have := m.Claim(ann).Due; have != c.least {
			t.Errorf("%s: %d hits are due, want %d", c.name, have, c.least)
		}
		if err := m.Admit(ann, now, c.most); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		if m.Admit(ann, now, 1) == nil {
			t.Errorf("%s: more than %d hits are allowed", c.name, c.most)
		}
	}
}
