package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAFrozenClockExcusesOnlyItsRegionAndItsTime(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 600", "eu", "us")
	eu, us := w.region("eu"), w.region("us")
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
