package uplink

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/regional/core/lease"
)

type metrics struct {
	connected   prometheus.Gauge
	session     prometheus.Gauge
	syncs       *prometheus.CounterVec
	duration    prometheus.Histogram
	assignments *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		connected: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "quorate_session_connected",
			Help: "1 while this agent keeps the region's session alive at the coordinator. " +
				"If 0 for longer than the session TTL, each rule's on_disconnect applies; " +
				"alert when every agent of a region is at 0.",
		}),
		session: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "quorate_session_number",
			Help: "The region's session number. Each increase means that all of its leases ended; " +
				"increases without an outage indicate clock problems or two stores in one region.",
		}),
		syncs: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_syncs_total",
			Help: "Syncs with the coordinator by result. redirected is normal during a leader change; " +
				"a steady increase in failed means that the coordinator or the region's store cannot be reached.",
		}, []string{"result"}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "quorate_sync_duration_seconds",
			Help: "Duration of a sync, including applying the response. No request waits for it; " +
				"it bounds how fast a lease follows demand.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13),
		}),
		assignments: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_assignments_total",
			Help: "Lease changes received, by result. refused is normal for duplicates and after a session ends; " +
				"failed means that the store did not respond and the change will be retried.",
		}, []string{"result"}),
	}
	if r != nil {
		r.MustRegister(m.connected, m.session, m.syncs, m.duration, m.assignments)
	}
	for _, result := range []string{"ok", "redirected", "failed"} {
		m.syncs.WithLabelValues(result)
	}
	for _, result := range []string{"applied", "refused", "failed"} {
		m.assignments.WithLabelValues(result)
	}
	return m
}

func (m *metrics) phase(p lease.Phase) {
	v := 0.0
	if p == lease.Connected {
		v = 1
	}
	m.connected.Set(v)
}

func (m *metrics) synced(d time.Duration, err error) {
	switch {
	case err == nil:
		m.syncs.WithLabelValues("ok").Inc()
		m.duration.Observe(d.Seconds())
	case errors.Is(err, context.Canceled): // shutting down
	case redirected(err) != "":
		m.syncs.WithLabelValues("redirected").Inc()
	default:
		m.syncs.WithLabelValues("failed").Inc()
	}
}

func (m *metrics) applied(applied, refused, failed int) {
	m.assignments.WithLabelValues("applied").Add(float64(applied))
	m.assignments.WithLabelValues("refused").Add(float64(refused))
	m.assignments.WithLabelValues("failed").Add(float64(failed))
}
