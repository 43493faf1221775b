package bench

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
)

// Every workload runs on every system, keeps its promises and lets through what a
// limiter that works must.
func TestEveryWorkloadOnEverySystem(t *testing.T) {
	for _, w := range Workloads() {
		if testing.Short() && len(w.Plan.Keys) > 1 {
			continue
		}
		results, err := Run(w, 1)
		if err != nil {
			t.Error(err)
			continue
		}
		for i, r := range results {
			if r.System != Systems[i] || r.Workload != w.Name {
				t.Errorf("%s: have %s of %s, want %s", w.Name, r.System, r.Workload, Systems[i])
			}
			switch r.System {
			case "quorate", "static":
				// A request that waits can get a token that the ideal bucket, which answers at once, does not have yet.
				most := map[string]float64{"quorate": 1.01, "static": 1}[r.System]
				if r.System == "quorate" && w.Plan.Load[0].MostCost > 0 {
					most = utilizationOfAllTokens(t, w)
				}
				if r.OvershootTokens != 0 || r.Utilization > most {
					t.Errorf("%s: %s overshoots by %v, utilization %v", w.Name, r.System, r.OvershootTokens, r.Utilization)
				}
			case localFirst:
				if w.NoWrongDenials && r.WrongDenials != 0 {
					t.Errorf("%s: %s wrongly denies %v", w.Name, r.System, r.WrongDenials)
				}
			case "ideal":
				if r.OvershootTokens != 0 || r.Utilization != 1 {
					t.Errorf("%s: the ideal overshoots by %v, utilization %v", w.Name, r.OvershootTokens, r.Utilization)
				}
			}
		}
	}
}

// utilizationOfAllTokens returns the utilization at which the burst and all refill are spent. With costs near its
// burst, the ideal bucket stays far below that: it denies a request, and overflows before the next one.
func utilizationOfAllTokens(t *testing.T, w Workload) float64 {
	limit, err := limitOf(w.Plan)
	if err != nil {
		t.Fatal(err)
	}
	report, err := sim.Run(w.Plan, 1)
	if err != nil {
		t.Fatal(err)
	}
	all, _ := quota.Capacity{Rate: limit.Rate, Burst: quota.MaxTokens}.Refill(limit.Burst, w.Plan.Duration-w.Plan.Start)
	return float64(all) / float64(report.Keys[0].Ideal)
}
