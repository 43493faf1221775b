package regional

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/regional/enforce"
)

// registerUncounted adds the metrics of what an enforcer has admitted without counting it everywhere.
func registerUncounted(reg prometheus.Registerer, e *enforce.Enforcer) {
	localFirst := func(counted string, requests func() int64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "quorate_local_first_requests_total", ConstLabels: prometheus.Labels{"counted": counted},
			Help: "Requests admitted under local-first rate limits, by where they are counted: everywhere, " +
				"or in this region only. " +
				"While most are counted in the region only, each region can admit the full limit.",
		}, func() float64 { return float64(requests()) })
	}
	reg.MustRegister(
		localFirst("everywhere", func() int64 {
			counted, _ := e.UseCounts()
			return counted
		}),
		localFirst("region", func() int64 {
			_, uncounted := e.UseCounts()
			return uncounted
		}),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "quorate_fallback_untracked_total",
			Help: "Requests admitted uncounted by on_store_failure: local_full because the agent's key table was " +
				"full during a Redis outage.",
		}, func() float64 { return float64(e.Untracked()) }),
	)
}
