package sim

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
)

func TestASweepListsMoreFailedSeedsThanItKeepsReports(t *testing.T) {
	var parts [2]Sweep
	var want []uint64
	for seed := range uint64(3 * maxFailed) {
		parts[seed%2].add(Report{Seed: seed, Violations: []findings.Violation{{Promise: "Bound"}}})
		want = append(want, seed)
	}
	parts[0].Add(parts[1])
	if have := parts[0].FailedSeeds; !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestASweepAddsUpTheOvershootThatCallersSaw(t *testing.T) {
	var parts [2]Sweep
	for seed, bursts := range []float64{0, 0.5, 2, 2, 0} {
		parts[(seed+1)%2].add(Report{Seed: uint64(seed), SeenOvershoot: map[string]float64{"kind": bursts}})
	}
	parts[0].Add(parts[1])
	want := Overshoots{Runs: 5, Overshot: 3, WorstBursts: 2, WorstSeed: 2}
	if have := parts[0].SeenOvershoot["kind"]; have != want {
		t.Errorf("have %+v, want %+v", have, want)
	}
}

// shortPlan draws a short run that has only a rate limit.
func shortPlan() plan.Plan {
	return draw.Plan(1, draw.Switches{
		draw.Long: false, draw.Calm: false, draw.Budgets: false, draw.Company: false,
	})
}

func TestASweepCountsTimeFromTheStartOfTheLoad(t *testing.T) {
	p := shortPlan()
	p.WrongDenials = new(quota.Tokens(-1)) // which every run exceeds
	s, err := RunSweep(t.Context(), SweepOptions{First: 1, Seeds: 1, Plan: func(uint64) plan.Plan { return p }})
	if err != nil || len(s.Failed) != 1 || p.Start == 0 {
		t.Fatalf("have %d failed runs that start at %d: %v", len(s.Failed), p.Start, err)
	}
	if have, want := s.Failed[0].Violations[0].At, p.Duration-p.Start; have != want {
		t.Errorf("have the violation at %v, want %v", have.Duration(), want.Duration())
	}
}
