package telemetry

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/envoyrls"
)

// envoyproxyMetrics are the metrics of envoyproxy/ratelimit, with the names and labels that it gives them in
// Prometheus, so that existing dashboards and alerts keep working. Its methods do nothing if it is nil.
type envoyproxyMetrics struct {
	hits *envoyproxyHits

	requests                   prometheus.Counter
	responseTime               prometheus.Observer
	serviceErrors, redisErrors prometheus.Counter
	shadowed                   prometheus.Counter
	loads, loadErrors          prometheus.Counter
}

func newEnvoyproxyMetrics(reg prometheus.Registerer, shown *values, nearRatio float64) *envoyproxyMetrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return promauto.With(reg).NewCounterVec(prometheus.CounterOpts{Name: "ratelimit_service_" + name, Help: help}, labels)
	}
	requests := counter("total_requests", "Total gRPC checks.", "grpc_method")
	responseTime := promauto.With(reg).NewHistogramVec(prometheus.HistogramOpts{
		Name: "ratelimit_service_response_time_seconds", Help: "Latency of gRPC checks.",
	}, []string{"grpc_method"})
	failures := counter("should_rate_limit_error",
		"Checks that failed (service_error), or that on_store_failure decided without Redis (redis_error).", "err_type")
	const method = "ShouldRateLimit"
	return &envoyproxyMetrics{
		hits:          newEnvoyproxyHits(reg, shown, nearRatio),
		requests:      requests.WithLabelValues(method),
		responseTime:  responseTime.WithLabelValues(method),
		serviceErrors: failures.WithLabelValues("service_error"),
		redisErrors:   failures.WithLabelValues("redis_error"),
		shadowed:      counter("global_shadow_mode", "Checks that passed only because of shadow_mode.").WithLabelValues(),
		loads:         counter("config_load_success", "Configurations that this agent has adopted.").WithLabelValues(),
		loadErrors:    counter("config_load_error", "Failed attempts to load rules.").WithLabelValues(),
	}
}

// measure counts the checks of the rate limit service. As in envoyproxy/ratelimit, those of /json are neither counted
// as requests nor timed.
func (m *envoyproxyMetrics) measure(decide envoyrls.Decide) envoyrls.Decide {
	if m == nil {
		return decide
	}
	return func(ctx context.Context, r enforce.Request, d *enforce.Decision) error {
		began := time.Now()
		err := decide(ctx, r, d)
		if _, overGRPC := grpc.Method(ctx); overGRPC {
			m.requests.Inc()
			m.responseTime.Observe(time.Since(began).Seconds())
		}
		if err != nil {
			m.serviceErrors.Inc()
		}
		return err
	}
}

// decided counts one decision on req.
func (m *envoyproxyMetrics) decided(req *enforce.Request, d *enforce.Decision) {
	if m == nil {
		return
	}
	if d.Degraded {
		m.redisErrors.Inc()
	}
	if req.Mode == enforce.CheckOnly { // it has no hits
		return
	}
	if d.Shadowed {
		m.shadowed.Inc()
	}
	for i := range d.Statuses {
		m.hits.count(req, &req.Descriptors[i], &d.Statuses[i])
	}
}

// adopted counts a configuration that replaces old, which may be nil.
func (m *envoyproxyMetrics) adopted(old, a *lease.Adoption) {
	if m == nil {
		return
	}
	m.hits.labels.adopted(a.Set)
	if old == nil || old.Version != a.Version {
		m.loads.Inc()
	}
}

// unusable counts a configuration that cannot be adopted.
func (m *envoyproxyMetrics) unusable() {
	if m != nil {
		m.loadErrors.Inc()
	}
}
