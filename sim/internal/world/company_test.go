package world

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// stopDuringRollout runs a company without faults until a region that lacks new rules has the terms of old keys.
func stopDuringRollout(t *testing.T) *World {
	t.Helper()
	for seed := range uint64(50) {
		p := draw.Plan(seed, draw.Switches{
			draw.Company: true, draw.Calm: true, draw.TariffEdits: true,
			draw.OlderVersion: false, draw.Long: false, draw.Budgets: false,
		})
		w, err := newWorld(p, seed)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.stopProcesses)
		for w.loop.Now() < p.Duration {
			w.pass(quota.Second / 20)
			behind := w.obstacleTo(w.truth.Current().Version)
			if w.region(behind) != nil && w.company.HasLeftovers() {
				return w
			}
		}
	}
	t.Fatal("no rollout has left terms behind")
	return nil
}

func TestLeftoversAreCheckedAfterTheLastRollout(t *testing.T) {
	w := stopDuringRollout(t)
	stoppedAt := w.loop.Now()
	w.finishCompany()
	if slices.ContainsFunc(w.audit.violations, func(v Violation) bool { return v.Promise == "Leftover" }) {
		t.Errorf("terms that a region still needed count as leftovers: %v", w.audit.violations)
	}
	if waited := w.loop.Now() - stoppedAt; waited <= 0 || waited >= tolerance.RolloutTakes {
		t.Errorf("the run was prolonged by %v, want only until the rollout has finished", waited.Duration())
	}
}
