package regional

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/regional/enforce"
)

// nearLimit is the part of a limit from which envoyproxy/ratelimit calls it near.
const nearLimit = 0.8

// envoyproxyMetrics are the metrics of envoyproxy/ratelimit, with the names and labels that it gives
// them in Prometheus. So dashboards and alerts that exist go on working. They count hits.
type envoyproxyMetrics struct{ total, within, near, over, shadow *prometheus.CounterVec }

func newEnvoyproxyMetrics(reg prometheus.Registerer) *envoyproxyMetrics {
	counter := func(name, help string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ratelimit_service_rate_limit_" + name, Help: help}, []string{"domain", "key1", "key2"})
		reg.MustRegister(c)
		return c
	}
	return &envoyproxyMetrics{
		total:  counter("total_hits", "Hits of a rule."),
		within: counter("within_limit", "Hits that were admitted."),
		near:   counter("near_limit", "Admitted hits that have left less than a fifth of the limit."),
		over:   counter("over_limit", "Hits that were denied, and those that a shadow rule would have denied."),
		shadow: counter("shadow_mode", "Hits that a shadow rule would have denied."),
	}
}

// decided counts one decision on req. label returns the values that are shown for a descriptor.
func (m *envoyproxyMetrics) decided(req *enforce.Request, d *enforce.Decision, label func(i int) string) {
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if s.Rule == nil || s.Limit == nil {
			continue
		}
		hits := float64(max(1, req.Hits))
		if own := req.Descriptors[i].Hits; own != nil {
			hits = float64(*own)
		}
		labels := envoyproxyLabels(escapeControls(s.Rule.Domain), escapeControls(s.Rule.ID), label(i))
		add := func(c *prometheus.CounterVec) { c.WithLabelValues(labels[:]...).Add(hits) }
		add(m.total)
		if s.Over || s.Shadowed {
			add(m.over)
			if s.Shadowed {
				add(m.shadow)
			}
			continue
		}
		add(m.within)
		if !s.Partial && float64(s.Remaining) < (1-nearLimit)*float64(s.Limit.RequestsPerUnit) {
			add(m.near)
		}
	}
}

// envoyproxyLabels returns domain, key1 and key2: the first two levels of the rule as key_value, or as key
// if it has no value. values replaces them for a rule that shows values in metrics.
func envoyproxyLabels(domain, id, values string) (labels [3]string) {
	if values == "" || values == otherValues {
		_, values, _ = strings.Cut(id, "/") // a slash in the domain is escaped
	}
	labels[0] = domain
	for i, level := range strings.SplitN(values, "|", 3)[:min(2, strings.Count(values, "|")+1)] {
		labels[i+1] = strings.Replace(level, "=", "_", 1)
	}
	return labels
}
