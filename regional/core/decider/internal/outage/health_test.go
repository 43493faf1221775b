package outage

import (
	"testing"
	"time"
)

func TestTheStatesOfAStore(t *testing.T) {
	const ms = time.Millisecond
	o := New(1, time.Minute, func() {})
	fails := func(now time.Duration) { o.Begin(now, 0, true) }
	waits := func(time.Duration) {}
	for _, step := range []struct {
		reason       string
		at           time.Duration
		event        func(now time.Duration)
		want         State
		isCatchingUp bool
	}{
		{"an answer", 1000 * ms, o.End, Healthy, false},
		{"a failure", 1100 * ms, fails, Down, false},
		{"the end of a brief outage", 1200 * ms, o.End, Recovering, false},
		{"further answers", 4000 * ms, o.End, Recovering, false},
		{"three seconds after the failure", 4100 * ms, waits, Healthy, false},
		{"the next failure", 4200 * ms, fails, Down, false},
		{"a second without an answer", 5100 * ms, fails, Down, true},
		{"the end of a long outage", 5200 * ms, o.End, Recovering, true},
		{"a failure in the recovery", 5300 * ms, fails, Down, true},
		{"its end", 5400 * ms, o.End, Recovering, true},
		{"the other agents have had their time", 6700 * ms, waits, Recovering, false},
		{"three seconds after the last failure", 8300 * ms, waits, Healthy, false},
	} {
		step.event(step.at)
		have, isCatchingUp := o.State(step.at), o.IsCatchingUp(step.at)
		if have != step.want || isCatchingUp != step.isCatchingUp {
			t.Errorf("%s: have %v and %v, want %v and %v", step.reason, have, isCatchingUp, step.want, step.isCatchingUp)
		}
	}
}
