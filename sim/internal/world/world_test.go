package world

import (
	"fmt"
	"math"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// keeps runs a plan, and fails the test on any violation.
func keeps(t *testing.T, p Plan, seed uint64) Report {
	t.Helper()
	r, err := Run(p, seed, Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range r.Violations {
		t.Errorf("seed %d: %s is broken at %v: %s", seed, v.Promise, v.At.Duration(), v.What)
	}
	return r
}

// quiet returns a plan without load or faults: two regions share a rate for ann and bob.
func quiet(requests int, settings string) Plan {
	p := nearby(fmt.Sprintf("unit: second, requests_per_unit: %d, quota: {%s}", requests, settings), 2, 1)
	p.Keys = append(p.Keys, Key{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: "bob"}}})
	p.Prefetch = false
	p.Start = 0
	p.Duration = 20 * quota.Second
	return p
}

// begun returns a world whose regions have their rules.
func begun(t *testing.T, p Plan) *World {
	t.Helper()
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	w.pass(5 * quota.Second)
	return w
}

// broken returns the name of the first violated guarantee, or "".
func broken(w *World) string {
	for _, v := range w.audit.violations {
		return v.Promise
	}
	return ""
}

func TestWaterFill(t *testing.T) {
	for _, tt := range []struct {
		reason         string
		rate           float64
		wants, weights []float64
		want           []float64
	}{
		{"enough for all", 10, []float64{1, 2, 3}, []float64{1, 1, 1}, []float64{1, 2, 3}},
		{"by equal weights", 9, []float64{9, 9, 9}, []float64{1, 1, 1}, []float64{3, 3, 3}},
		{"by weight", 12, []float64{12, 12}, []float64{1, 3}, []float64{3, 9}},
		{"what one leaves, the others get", 10, []float64{1, 9, 9}, []float64{1, 1, 2}, []float64{1, 3, 6}},
		{"who weighs nothing gets nothing", 10, []float64{5, 50}, []float64{0, 1}, []float64{0, 10}},
		{"nothing to give", 0, []float64{1}, []float64{1}, []float64{0}},
	} {
		have := waterFill(tt.rate, tt.wants, tt.weights)
		for i := range have {
			if math.Abs(have[i]-tt.want[i]) > 1e-6 {
				t.Errorf("%s: have %v, want %v", tt.reason, have, tt.want)
				break
			}
		}
	}
}
