package fasttime

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
	"github.com/quorate/quorate/sim/internal/onecounter/shrink"
)

func TestCustomersSeeOneCounter(t *testing.T) {
	t.Parallel()
	playSeeds(t, 1, 2, 64)
}

// FASTTIME_SEEDS clusters, from FASTTIME_SEED on, have FASTTIME_CUSTOMERS each. FASTTIME_SHRINK=0 reports failures
// without shrinking them.
func TestManyCustomersSeeOneCounter(t *testing.T) {
	t.Parallel()
	first := numberFromEnv(t, "FASTTIME_SEED", 3)
	playSeeds(t, first, numberFromEnv(t, "FASTTIME_SEEDS", 3), numberFromEnv(t, "FASTTIME_CUSTOMERS", 200))
}

func playSeeds(t *testing.T, first, seeds, customers uint64) {
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprintf("seed=%d,customers=%d", seed, customers), func(t *testing.T) {
			t.Parallel()
			scenario := budgetmodel.Draw(seed, int(customers))
			played := playCustomers(t, scenario)
			for _, f := range played.findings {
				t.Errorf("%v\n%s", f, played.commands.of(f.customer))
			}
			if len(played.findings) > 0 && os.Getenv("FASTTIME_SHRINK") != "0" {
				t.Log(shrunk(t, scenario, played.findings[0]))
			}
		})
	}
}

func numberFromEnv(t *testing.T, name string, unset uint64) uint64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return unset
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		t.Fatalf("%s: %q is not a positive number; use a value like 200", name, text)
	}
	return n
}

// shrunk returns the commands of the fewest steps after which the same customer has the same kind of finding.
func shrunk(t *testing.T, scenario budgetmodel.Scenario, f finding) string {
	report := "the failure did not repeat, so it depends on the order of goroutines"
	fails := func(steps []budgetmodel.Step) bool {
		if !slices.ContainsFunc(steps, func(s budgetmodel.Step) bool { return s.Customer == f.customer }) {
			return false
		}
		played := playCustomers(t, scenario.With(steps))
		i := slices.IndexFunc(played.findings, f.isLike)
		if i >= 0 {
			report = fmt.Sprintf("shrunk to %d steps: %v\n%s", len(steps), played.findings[i], played.commands)
		}
		return i >= 0
	}
	// Most failures need no other customer, and small clusters are quick.
	for _, steps := range [][]budgetmodel.Step{scenario.Only(f.customer).Steps, scenario.Steps} {
		if fails(steps) {
			shrink.Steps(steps, fails)
			break
		}
	}
	return report
}
