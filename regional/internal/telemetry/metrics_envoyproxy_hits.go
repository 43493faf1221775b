package telemetry

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/quorate/quorate/regional/enforce"
)

// envoyproxyHits counts the hits of each rule as envoyproxy/ratelimit does. A cost that crosses a threshold is split:
// with 7 of 10 used and a ratio of 0.8, a cost of 5 has two hits near the limit, and two over it.
type envoyproxyHits struct {
	total, within, near, over, shadow *prometheus.CounterVec

	labels envoyproxyLabels
	// nearRatio has the precision of envoyproxy/ratelimit, so that thresholds are rounded alike.
	nearRatio float32
}

func newEnvoyproxyHits(reg prometheus.Registerer, shown *values, nearRatio float64) *envoyproxyHits {
	counter := func(name, help string) *prometheus.CounterVec {
		opts := prometheus.CounterOpts{Name: "ratelimit_service_rate_limit_" + name, Help: help}
		return promauto.With(reg).NewCounterVec(opts, []string{"domain", "key1", "key2"})
	}
	return &envoyproxyHits{
		total:     counter("total_hits", "Total hits per rule."),
		within:    counter("within_limit", "Hits that the rule did not deny."),
		near:      counter("near_limit", "Hits between near_limit_ratio of the limit and the limit."),
		over:      counter("over_limit", "Hits over the limit, including those of shadow rules."),
		shadow:    counter("shadow_mode", "Hits over the limit of a shadow rule."),
		labels:    envoyproxyLabels{shown: shown},
		nearRatio: float32(nearRatio),
	}
}

// count counts one descriptor of req.
func (m *envoyproxyHits) count(req *enforce.Request, d *enforce.Descriptor, s *enforce.Status) {
	if s.Rule == nil || s.Limit == nil && s.Reason != enforce.NotAsked {
		return
	}
	hits := float64(max(1, req.Hits))
	if d.Hits != nil {
		hits = float64(*d.Hits)
	}
	labels := m.labels.of(s.Rule, d)
	add := func(c *prometheus.CounterVec, n float64) {
		if n > 0 {
			c.WithLabelValues(labels[:]...).Add(n)
		}
	}
	add(m.total, hits)
	remaining := float64(s.Remaining)
	if !s.Over && !s.Shadowed {
		add(m.within, hits)
		add(m.near, min(hits, m.nearRange(s)-remaining))
		return
	}
	fitting := 0.0 // stays 0 if the denied cost was charged, because nothing remains then
	if remaining < hits {
		fitting = remaining
	}
	add(m.near, min(fitting, m.nearRange(s)))
	add(m.over, hits-fitting)
	if s.Shadowed {
		add(m.shadow, hits-fitting)
	}
}

// nearRange returns how many of a limit's last hits are near it. It is 0 if nobody knows how much is used.
func (m *envoyproxyHits) nearRange(s *enforce.Status) float64 {
	if s.Limit == nil || s.Partial {
		return 0
	}
	limit := s.Limit.RequestsPerUnit
	return float64(limit) - math.Floor(float64(float32(limit)*m.nearRatio))
}
