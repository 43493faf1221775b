package fasttime

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

// counter returns the sum of a counter's series. If values are given, a series' first label must have one of them.
func (w *world) counter(from prometheus.Gatherer, name string, values ...string) (sum float64) {
	w.t.Helper()
	families, err := from.Gather()
	if err != nil {
		w.t.Fatal(err)
	}
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		for _, m := range family.GetMetric() {
			if len(values) == 0 || slices.Contains(values, m.GetLabel()[0].GetValue()) {
				sum += m.GetCounter().GetValue()
			}
		}
		return sum
	}
	w.t.Fatalf("there is no metric %s", name)
	return 0
}

// remoteCharges counts those of all agents that have one of the outcomes.
func (w *world) remoteCharges(outcomes ...string) (sum float64) {
	w.t.Helper()
	for _, r := range w.regions {
		for _, a := range r.agents {
			sum += w.counter(a.metrics, "quorate_remote_charges_total", outcomes...)
		}
	}
	return sum
}
