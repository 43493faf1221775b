package regional

import "github.com/prometheus/client_golang/prometheus"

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
		Help: "1 if this agent is in shadow mode (dry run) and admits every request, otherwise 0. " +
			"After a rollout it should be 0 on all agents.",
	})
	if enabled {
		gauge.Set(1)
	}
	reg.MustRegister(gauge)
}
