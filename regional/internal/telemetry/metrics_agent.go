package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider"
)

// registerBuildInfo publishes the agent's version.
func registerBuildInfo(reg prometheus.Registerer, version string) {
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_build_info", Help: "Always 1, labelled with this agent's version.",
		ConstLabels: prometheus.Labels{"version": version},
	})
	build.Set(1)
	reg.MustRegister(build)
}

// registerAgentInfo publishes the agent's region, so that queries can select the other metrics by it.
func registerAgentInfo(reg prometheus.Registerer, region string) {
	info := prometheus.NewGauge(prometheus.GaugeOpts{
		Name:        "quorate_agent_info",
		Help:        "Always 1, labelled with this agent's region. Join it on job and instance to select a region.",
		ConstLabels: prometheus.Labels{"region": region},
	})
	info.Set(1)
	reg.MustRegister(info)
}

// registerShadowMode exports whether the agent is in shadow mode.
func registerShadowMode(reg prometheus.Registerer, enabled bool) {
	gauge := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_shadow_mode",
		Help: "1 if this agent has the setting shadow_mode and admits every request, otherwise 0. " +
			"After a rollout it should be 0 on all agents.",
	})
	if enabled {
		gauge.Set(1)
	}
	reg.MustRegister(gauge)
}

var shadowSwitchDesc = prometheus.NewDesc("quorate_shadow_switch",
	"1 for each domain that `quoratectl shadow on` has put into shadow mode (dry run) in this agent's region.",
	[]string{"domain"}, nil)

// shadowSwitchCollector reads the switches at each scrape, because a switch can expire.
type shadowSwitchCollector struct{ enforcer *decider.Enforcer }

// Describe implements prometheus.Collector.
func (shadowSwitchCollector) Describe(descs chan<- *prometheus.Desc) { descs <- shadowSwitchDesc }

// Collect implements prometheus.Collector.
func (c shadowSwitchCollector) Collect(metrics chan<- prometheus.Metric) {
	for _, domain := range c.enforcer.ShadowDomains() {
		metrics <- prometheus.MustNewConstMetric(shadowSwitchDesc, prometheus.GaugeValue, 1, domain)
	}
}

// registerClock exports the clock of the machine, which the agent may not follow.
func registerClock(reg prometheus.Registerer, wall func() quota.Micros) {
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "quorate_clock_timestamp_seconds",
		Help: "The clock of this agent's machine, in Unix time. " +
			"Compare it with timestamp() of this metric to measure the skew from Prometheus.",
	}, func() float64 { return wall().Duration().Seconds() }))
}

// registerUncounted adds the metrics of what an enforcer has admitted without counting it everywhere.
func registerUncounted(reg prometheus.Registerer, e *decider.Enforcer) {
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
			Help: "Buckets of on_store_failure: local_full that were evicted with their usage during a Redis outage, " +
				"because the agent's key table was full. The fullest go first.",
		}, func() float64 { return float64(e.Evicted()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "quorate_debt_keys",
			Help: "Keys admitted during a Redis outage and not yet charged to Redis. " +
				"Drops to 0 within seconds after Redis recovers.",
		}, func() float64 { return float64(e.Owing()) }),
	)
}
