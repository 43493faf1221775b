package regional

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/regional/enforce"
)

func newUnmatchedCounter(reg prometheus.Registerer) *prometheus.CounterVec {
	counter := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_unmatched_descriptors_total",
		Help: "Descriptors that matched no rule, by domain. They are neither limited nor billed, " +
			"unless the domain is strict and denies them. If this increases, check the logged keys for typos.",
	}, []string{"domain"})
	reg.MustRegister(counter)
	return counter
}

// countUnmatched counts a descriptor without a rule. The name of an unknown domain comes from the request alone, so
// it is no label.
func (m *metrics) countUnmatched(req *enforce.Request, d *enforce.Decision) {
	if !d.UnknownDomain && !req.Settle {
		m.unmatched.WithLabelValues(escapeControls(req.Domain)).Inc()
	}
}

// publishDomains lets the counters begin at 0, so that an alert sees the first typo as an increase.
func (m *metrics) publishDomains(domains []string) {
	for _, domain := range domains[:min(len(domains), maxIdleLimits)] {
		m.unmatched.WithLabelValues(escapeControls(domain))
	}
}
