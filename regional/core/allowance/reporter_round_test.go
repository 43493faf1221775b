package allowance

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestAChargeThatOverlapsASweepWaitsForTheNextOne(t *testing.T) {
	s := schedule{phase: 300 * millisecond, swept: 700 * millisecond}
	s.planSweep(699 * millisecond)
	if want, have := 1700*millisecond, s.from[bySweep]; have != want {
		t.Errorf("want the sweep at %v, have %v", want.Duration(), have.Duration())
	}
}

func TestAStepOfTheWallTimeMovesTheEstimateOfTheBooksTimeOnlyByThePossibleDrift(t *testing.T) {
	const epoch, ahead, idle = 1_800_000_000 * quota.Second, 20 * quota.Second, 100 * quota.Second
	var books leaderTime
	books.observe(0, epoch, &usage.Response{Now: epoch + ahead})
	for step, want := range map[quota.Micros]quota.Micros{0: 0, ahead: quota.Second, -ahead: -quota.Second} {
		if off := books.estimate(idle, epoch+idle+step) - (epoch + ahead + idle); off != want {
			t.Errorf("after a step of %v it is off by %v, want %v", step.Duration(), off.Duration(), want.Duration())
		}
	}
}
