package redisbucket

import (
	"github.com/prometheus/client_golang/prometheus"
)

// metrics show an operator whether the store is fast, how it fails, and whether it lost its data.
type metrics struct {
	seconds      *prometheus.HistogramVec
	errors       *prometheus.CounterVec
	takes, calls prometheus.Counter
	open         prometheus.Gauge
	memory       prometheus.Gauge
	foreign      prometheus.Gauge
	incarnations prometheus.Counter
	clockSteps   prometheus.Counter
	unreadable   prometheus.Counter
}

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "quorate_store_call_seconds",
			Help:    "Latency of successful calls to the regional store, by operation.",
			Buckets: []float64{.0001, .0002, .0005, .001, .002, .005, .01, .02, .05, .1, .2},
		}, []string{"op"}),
		errors: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_store_call_errors_total",
			Help: "Failed calls to the regional store, by operation and reason. Their tokens count as spent.",
		}, []string{"op", "reason"}),
		takes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_store_takes_total",
			Help: "Bucket requests sent to the regional store.",
		}),
		calls: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_store_take_calls_total",
			Help: "Script calls that carried bucket requests. quorate_store_takes_total divided by this is the " +
				"average batch size: 1 on a quiet agent, higher under load.",
		}),
		open: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "quorate_store_breaker_open",
			Help: "1 while calls to the regional store (or to some of its partitions, " +
				"in a cluster) fail fast because it stopped responding.",
		}),
		memory: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "quorate_store_memory_used_ratio",
			Help: "Used memory of the region's fullest Redis server, divided by its maxmemory; 0 without a maxmemory. " +
				"At 1, Redis counts as unavailable.",
		}),
		foreign: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "quorate_store_foreign",
			Help: "1 while another quorate cluster has claimed this agent's Redis. The agent does not use it and decides " +
				"from memory: give each cluster its own Redis or redis_prefix.",
		}),
		incarnations: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_store_incarnations_total",
			Help: "New incarnations of the regional store seen by this agent: each one invalidates all of the region's leases.",
		}),
		clockSteps: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_store_clock_steps_total",
			Help: "Times the regional store's clock went backwards by more than a second. " +
				"Each invalidates all leases, and beyond a minute empties the buckets: check time synchronisation on that host.",
		}),
		unreadable: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_store_unreadable_records_total",
			Help: "Unreadable records found in the regional store. The region's tokens for that key are lost; " +
				"other keys are unaffected. The key is logged: check what else writes to this Redis.",
		}),
	}
	if reg != nil {
		reg.MustRegister(m.seconds, m.errors, m.takes, m.calls, m.open, m.foreign, m.memory,
			m.incarnations, m.clockSteps, m.unreadable)
	}
	return m
}

func (m *metrics) failed(op, reason string) { m.errors.WithLabelValues(op, reason).Inc() }

func (m *metrics) breaker(closed bool) {
	if closed {
		m.open.Set(0)
	} else {
		m.open.Set(1)
	}
}
