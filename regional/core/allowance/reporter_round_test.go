package allowance

import "testing"

func TestAChargeThatOverlapsASweepWaitsForTheNextOne(t *testing.T) {
	s := schedule{phase: 300 * millisecond, swept: 700 * millisecond}
	s.planSweep(699 * millisecond)
	if want, have := 1700*millisecond, s.from[bySweep]; have != want {
		t.Errorf("want the sweep at %v, have %v", want.Duration(), have.Duration())
	}
}
