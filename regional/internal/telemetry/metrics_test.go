package telemetry

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestPrefetchedDecisionsHaveTheirDeprecatedName(t *testing.T) {
	registry := prometheus.NewRegistry()
	newMetrics(registry).prefetched.Add(3)
	families, err := registry.Gather()
	for _, f := range families {
		if f.GetName() == "quorate_allowance_decisions_total" && f.GetMetric()[0].GetCounter().GetValue() == 3 {
			return
		}
	}
	t.Errorf("have %v, %v", families, err)
}
