package callercerts

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	expiryMetric = prometheus.NewDesc("quorate_caller_certificate_expiry_timestamp_seconds",
		"Expiry of the client certificate that this caller uses here, as a Unix timestamp. Alert two weeks ahead.",
		[]string{"caller"}, nil)
	lastUseMetric = prometheus.NewDesc("quorate_caller_certificate_last_use_timestamp_seconds",
		"Last call with a client certificate that expires within two weeks, as a Unix timestamp. "+
			"If it advances after a renewal, a replica of the caller still has the old certificate.",
		[]string{"caller"}, nil)
)

// Describe implements prometheus.Collector.
func (t *Tracker) Describe(ch chan<- *prometheus.Desc) {
	ch <- expiryMetric
	ch <- lastUseMetric
}

// Collect implements prometheus.Collector.
func (t *Tracker) Collect(ch chan<- prometheus.Metric) {
	for name, c := range InUse(t.watched(), time.Now()) {
		ch <- prometheus.MustNewConstMetric(expiryMetric, prometheus.GaugeValue, float64(c.ExpiresS), name)
		if c.LastSeenUs != 0 {
			ch <- prometheus.MustNewConstMetric(lastUseMetric, prometheus.GaugeValue, float64(c.LastSeenUs)/1e6, name)
		}
	}
}
