package uplink

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

type roundMetrics struct {
	ok, failed prometheus.Counter
	duration   prometheus.Histogram
}

func newRoundMetrics(r prometheus.Registerer) roundMetrics {
	rounds := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_budget_rounds_total",
		Help: "Budget booking rounds run by this agent, by result (ok, failed). While they fail, " +
			"the region is limited to its allowances, and its usage is booked later.",
	}, []string{"result"})
	m := roundMetrics{
		ok: rounds.WithLabelValues("ok"), failed: rounds.WithLabelValues("failed"),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "quorate_budget_round_duration_seconds",
			Help: "Duration of a budget booking round, from sealing usage to storing the new allowances. " +
				"A request above the region's allowance waits for it.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 13),
		}),
	}
	if r != nil {
		r.MustRegister(rounds, m.duration)
	}
	return m
}

// warnAfter is how long rounds fail before that is logged. A change of the leader takes less.
const warnAfter = 2 * time.Second

// trouble is a run of rounds that have failed.
type trouble struct {
	since  time.Time
	logged bool
}

// observe counts a round, and logs when rounds begin to fail and when they work again.
func (r *rounds) observe(took time.Duration, err error) {
	if err == nil {
		r.metrics.ok.Inc()
		r.metrics.duration.Observe(took.Seconds())
		if r.trouble.logged {
			r.u.cfg.Logger.Info("budget booking has resumed", "after", time.Since(r.trouble.since).Round(time.Second).String())
		}
		r.trouble = trouble{}
		return
	}
	r.metrics.failed.Inc()
	switch {
	case r.trouble.since.IsZero():
		r.trouble.since = time.Now()
	case !r.trouble.logged && time.Since(r.trouble.since) >= warnAfter:
		r.trouble.logged = true
		r.u.cfg.Logger.Warn("budgets cannot be booked; the region is limited to its allowances until booking resumes",
			"err", err)
	}
}

// loggedLosses is how many lost charges get a line each.
const loggedLosses = 1000

// logLoss names the charges that end with this agent, so that they can be settled by hand.
func (r *rounds) logLoss() {
	lost, strays := r.budgets.Reporter.Owed()
	if len(lost)+strays == 0 {
		return
	}
	log := r.u.cfg.Logger
	log.Error("charges were lost: neither the region's Redis nor the coordinators accepted them",
		"keys", len(lost), "calls_not_undone", strays)
	for _, e := range lost[:min(len(lost), loggedLosses)] {
		if e.Net != 0 {
			log.Error("a charge was lost", "key", e.Key, "hits", e.Net.String())
		}
	}
}
