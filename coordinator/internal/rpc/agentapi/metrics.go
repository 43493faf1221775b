package agentapi

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	syncs       *prometheus.CounterVec
	syncSeconds prometheus.Histogram
	dropped     prometheus.Counter
	bans        *prometheus.CounterVec
	bansRefused prometheus.Counter
}

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		syncs: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_syncs_total",
			Help: "Sync requests from agents by outcome: answered, refused (the agent was denied a session, " +
				"with a reason), late (not answered in time), failed (the stream ended) or reported (sent while " +
				"another is pending, and needs no answer). Late requests mean that the Raft log or the network " +
				"between coordinators is slow.",
		}, []string{"outcome"}),
		syncSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "quorate_sync_duration_seconds",
			Help:    "Time to answer a sync, including the leadership check. About one round trip between coordinators; agents ignore answers older than 2 s.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 14),
		}),
		dropped: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_pushes_dropped_total",
			Help: "Assignments dropped because an agent did not read fast enough. " +
				"They are resent with the next answer, so a rising count means late leases, not lost ones.",
		}),
		bans: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_bans_total",
			Help: "Bans issued by this node as the leader, by rule and mode: enforced, or shadow (only logged).",
		}, []string{"rule", "mode"}),
		bansRefused: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_bans_refused_total",
			Help: "Bans not issued because the maximum number of bans was reached. The rate limits still apply.",
		}),
	}
	for _, o := range []string{"answered", "refused", "late", "failed", "reported"} {
		m.syncs.WithLabelValues(o)
	}
	reg.MustRegister(m.syncs, m.syncSeconds, m.dropped, m.bans, m.bansRefused)
	return m
}

func (s *Streams) openGauge() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "quorate_agent_streams",
		Help: "Agents connected to this node. Near zero on a follower, because agents connect to the leader.",
	}, func() float64 { return float64(s.count()) })
}
