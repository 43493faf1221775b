package sim

import (
	"flag"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
)

var subscribers = flag.Int("subscribers", 6, "the number of worlds in TestACustomersAccountsShareTheirPeriods")

func TestACustomersAccountsShareTheirPeriods(t *testing.T) {
	t.Parallel()
	plans := with(draw.Switches{
		draw.Company: true, draw.Subscribers: true, draw.Long: false, draw.Budgets: false, draw.OnlyStoresFail: false,
	})
	s, err := RunSweep(t.Context(), SweepOptions{First: 1, Seeds: *subscribers, Plan: plans})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range s.Failed {
		t.Errorf("seed %d: %+v", r.Seed, r.Violations[0])
	}
	if s.Sometimes["joint renewals that are checked"] == 0 {
		t.Error("no world has checked a joint renewal")
	}
}
