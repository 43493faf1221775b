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
