package draw

import (
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
)

const seeds = 3000

func TestEachFeatureIsDrawnAndLeftOut(t *testing.T) {
	worlds := map[string]int{}
	for seed := range uint64(seeds) {
		for _, name := range Plan(seed, nil).Features {
			worlds[name]++
		}
	}
	for _, name := range Names() {
		if n := worlds[name]; n < seeds/400 || n > seeds*9/10 {
			t.Errorf("%d of %d worlds have %s", n, seeds, name)
		}
	}
}

// The ledger would reject invalid rules, and the edit would be skipped silently.
func TestAllRulesThatAreDrawnAreValid(t *testing.T) {
	for seed := range uint64(seeds / 3) {
		p := Plan(seed, nil)
		if err := p.Validate(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, sources := range append(p.Edited, p.Rules) {
			if _, err := rules.Parse(sources); err != nil {
				t.Fatalf("seed %d: %v in\n%s", seed, err, sources[0].Text)
			}
		}
	}
}
