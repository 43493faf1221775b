package mutants

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
)

func TestNeedsNameMutantsAndFeatures(t *testing.T) {
	for name, features := range ownNeeds {
		if m, ok := Find(name); !ok || m.Test.Name != "" {
			t.Errorf("%s: random worlds hunt no such mutant", name)
		}
		for _, feature := range features {
			if !slices.Contains(draw.Names(), feature) {
				t.Errorf("%s: no feature is called %q", name, feature)
			}
		}
	}
}
