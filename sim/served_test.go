package sim

import (
	"os"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/world"
)

// Customers who use half of their limits get hardly any wrong denials, in all runs together.
func TestHalfOfALimitIsServedInRandomWorlds(t *testing.T) {
	seeds := 40
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 1000
	}
	for _, faults := range []bool{false, true} {
		plans := with(draw.Switches{
			draw.HalfLoad: true, draw.Calm: !faults, draw.RoutineEdits: false,
			draw.NewUsers: false, draw.Long: false, draw.Budgets: false, draw.Company: false,
		})
		s, err := RunSweep(t.Context(), SweepOptions{First: 1, Seeds: seeds, Plan: plans})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range s.Failed {
			t.Errorf("seed %d: %v", r.Seed, r.Violations)
		}
		offered, wrong := world.ServedCounts(faults)
		t.Logf("%d %s, and %d of them are wrongly denied", s.Sometimes[offered], offered, s.Sometimes[wrong])
		if broken := s.BrokenTotals(); len(broken) > 0 || s.Sometimes[offered] == 0 {
			t.Errorf("have %d requests, and %q broken", s.Sometimes[offered], broken)
		}
	}
}
