package fasttime

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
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

// gauges returns the values of a gauge's series, by their first label.
func (w *world) gauges(from prometheus.Gatherer, name string) map[string]float64 {
	w.t.Helper()
	families, err := from.Gather()
	if err != nil {
		w.t.Fatal(err)
	}
	all := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			label := ""
			if labels := m.GetLabel(); len(labels) > 0 {
				label = labels[0].GetValue()
			}
			if family.GetName() == name {
				all[label] = m.GetGauge().GetValue()
			}
		}
	}
	return all
}

// The agents of two regions stop, and the rules change. Only ap was drained before.
func TestADrainedRegionGivesNoCauseForAnAlert(t *testing.T) {
	t.Parallel()
	run(t, document(100, "standing"), func(w *world) {
		askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.RegionChange, error) {
			return c.DrainRegion(ctx, &quoratev1.DrainRegionRequest{Name: "ap"})
		})
		time.Sleep(10 * time.Second)
		w.leave(w.regions["ap"].agents[0])
		w.leave(w.regions["eu"].agents[0])
		w.apply(document(200, "standing"))
		time.Sleep(time.Minute)

		silence := w.gauges(w.leader().metrics, "quorate_region_silence_seconds")
		if silence["ap"] > 0 || silence["eu"] < 30 {
			w.t.Errorf("have the silences %v, want only that of eu above 30", silence)
		}
		if have := w.gauges(w.leader().metrics, "quorate_config_outstanding_regions")[""]; have != 1 {
			w.t.Errorf("%v regions are outstanding, want only eu", have)
		}
	})
}
