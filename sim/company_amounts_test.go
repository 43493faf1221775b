package sim

import (
	"flag"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
)

var billions = flag.Int("billions", 12, "the number of worlds in TestCompaniesBillBillions")

func TestCompaniesBillBillions(t *testing.T) {
	t.Parallel()
	plans := func(seed uint64) plan.Plan {
		return with(draw.Switches{
			draw.Company: true, draw.Billions: true, draw.HugePeriods: seed%4 == 0, draw.Long: false, draw.Budgets: false,
			draw.OnlyStoresFail: false,
		})(seed)
	}
	s, err := RunSweep(t.Context(), SweepOptions{First: 1, Seeds: *billions, Plan: plans})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range s.Failed {
		t.Errorf("seed %d: %+v", r.Seed, r.Violations[0])
	}
	for _, state := range []string{
		"settlements of billions", "periods of 10^14 that are checked", "wholesalers who are checked to the token",
	} {
		if s.Sometimes[state] == 0 {
			t.Errorf("no world has had %s", state)
		}
	}
}
