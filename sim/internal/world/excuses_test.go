package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestAFrozenClockExcusesOnlyItsRegionAndItsTime(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 600", "eu", "us")
	eu := w.region("eu")
	us := w.region("us")
	eu.outage(30*quota.Second, true)
	for _, step := range []struct {
		reason string
		after  quota.Micros
		want   bool
	}{
		{"its session would still be alive", quota.Second, false},
		{"its session would be over", 20 * quota.Second, true},
		{"it has a new session", 25 * quota.Second, false},
	} {
		w.pass(step.after)
		if eu.overdue() != step.want || us.overdue() {
			t.Errorf("%s: eu is overdue: %v, and us: %v", step.reason, eu.overdue(), us.overdue())
		}
	}
}

func TestAToleranceWithoutItsFaultsFailsTheRun(t *testing.T) {
	w := begun(t, quiet(10, ""))
	w.region("eu").reset(true)
	w.tolerances.Apply(tolerance.LostDebt, w.keys[0].key)
	if have := broken(w); have != "" {
		t.Fatalf("%s is broken, although a store has lost its data", have)
	}
	w.tolerances.Apply(tolerance.Restored, w.keys[0].key)
	if have := broken(w); have != "Excuse" {
		t.Errorf("have %q broken without a restore, want Excuse", have)
	}
}
