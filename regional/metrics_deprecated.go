package regional

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// allowanceDecisions exports the counter of prefetched decisions under its deprecated name.
func allowanceDecisions(prefetched prometheus.Counter) prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "quorate_allowance_decisions_total",
		Help: "Deprecated: the same as quorate_prefetched_decisions_total.",
	}, func() float64 {
		var m dto.Metric
		_ = prefetched.Write(&m) // a counter has no error
		return m.GetCounter().GetValue()
	})
}
