package sim_test

import (
	"testing"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/scenario"
)

// The requests of us often lack a part of a token, which ap has just refilled.
func TestABusyRegionKeepsTheRefillOfItsShare(t *testing.T) {
	s, err := scenario.Parse("busy.yaml", `
limit: {rate: 1, unit: second, burst: 40}
regions: [{name: ap, weight: 3}, {name: us, weight: 1}]
load: [{region: ap, steady: 5}, {region: us, steady: 0.8}]
duration: 10m
`)
	if err != nil {
		t.Fatal(err)
	}
	const standingShare = 600 * 0.9 * 3 / 4
	for seed := range uint64(3) {
		r, err := sim.Run(s.Plan, seed)
		if err != nil {
			t.Fatal(err)
		}
		if have := r.Keys[0].Regions["ap"].Floor(); have < standingShare {
			t.Errorf("seed %d: ap has admitted %d, want its standing share of %v", seed, have, standingShare)
		}
	}
}
