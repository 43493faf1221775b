package rules

import "testing"

func TestSlidesAndWindowed(t *testing.T) {
	for a, want := range map[Algorithm][2]bool{TokenBucket: {}, LeakyBucket: {}, SlidingWindow: {true, false}, FixedWindow: {false, true}} {
		if have := [2]bool{a.Slides(), (&Limit{Algorithm: a}).Windowed()}; have != want {
			t.Errorf("%s: have %v, want %v", a, have, want)
		}
	}
}
