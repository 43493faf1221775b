package sim

import (
	"flag"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
)

var buyers = flag.Int("buyers", 6, "the number of worlds in TestCustomersBuyDowngradeAndCancel")

func TestCustomersBuyDowngradeAndCancel(t *testing.T) {
	t.Parallel()
	plans := with(draw.Switches{
		draw.Company: true, draw.Plans: true, draw.PlanCommands: true, draw.Long: false, draw.Budgets: false,
		draw.OnlyStoresFail: false,
	})
	s, err := RunSweep(t.Context(), SweepOptions{First: 1, Seeds: *buyers, Plan: plans})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range s.Failed {
		t.Errorf("seed %d: %+v", r.Seed, r.Violations[0])
	}
	for _, what := range []string{"purchases", "downgrades", "cancellations"} {
		if s.Sometimes[what+" with open reservations"] == 0 {
			t.Errorf("no world has had %s with open reservations", what)
		}
	}
}
