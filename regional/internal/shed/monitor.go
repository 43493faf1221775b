package shed

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// The bottlenecks, as metrics, logs and the coordinators name them.
const (
	agent = "agent"
	redis = "redis"
)

var warnings = map[string]string{
	agent: "this agent is overloaded and is shedding requests: add agents or CPU, remove its CPU limit, " +
		"or limit floods at the gateway",
	redis: "the region's Redis is overloaded, so this agent is shedding requests: give Redis a dedicated core, " +
		"or use Redis Cluster; more agents will not help",
}

const (
	reportEvery = time.Second
	logEvery    = 10 * time.Second
)

// Monitor publishes how much a Gate sheds and why: as a metric, as a warning at most every ten seconds, and through
// Bottleneck, which the agent reports to the coordinators for quoratectl doctor.
type Monitor struct {
	log        *slog.Logger
	shed       *prometheus.CounterVec
	bottleneck atomic.Value // string

	// unlogged adds up the reports since the last log line.
	unlogged Report
	logged   time.Time // of the last warning; zero if its overload has ended
}

// NewMonitor registers the metric.
func NewMonitor(log *slog.Logger, reg prometheus.Registerer) *Monitor {
	m := &Monitor{log: log, shed: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_shed_requests_total",
		Help: "Requests that got an error instead of a decision, because the bottleneck (agent or redis) was overloaded. " +
			"The kind is check, or cost for a reported cost, which is then not billed.",
	}, []string{"bottleneck", "kind"})}
	reg.MustRegister(m.shed)
	m.count(agent, Report{}) // so that an alert sees the first increase
	m.count(redis, Report{})
	m.bottleneck.Store("")
	return m
}

// Bottleneck returns "agent" or "redis" if requests were shed in the last second, and otherwise "".
func (m *Monitor) Bottleneck() string { return m.bottleneck.Load().(string) }

// Watch reports on a gate until ctx ends.
func (m *Monitor) Watch(ctx context.Context, g *Gate) {
	tick := time.NewTicker(reportEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			m.note(g.Report())
			if time.Since(m.logged) >= logEvery {
				m.writeLog()
			}
		case <-ctx.Done():
			m.note(g.Report())
			m.writeLog()
			return
		}
	}
}

func (r Report) bottleneck() string {
	switch {
	case r.Checks+r.Costs == 0:
		return ""
	case r.RedisIsSlower:
		return redis
	default:
		return agent
	}
}

func (m *Monitor) note(r Report) {
	bottleneck := r.bottleneck()
	m.bottleneck.Store(bottleneck)
	if bottleneck == "" {
		return
	}
	m.count(bottleneck, r)
	m.unlogged.Checks += r.Checks
	m.unlogged.Costs += r.Costs
	m.unlogged.RedisIsSlower = r.RedisIsSlower
}

func (m *Monitor) count(bottleneck string, r Report) {
	m.shed.WithLabelValues(bottleneck, Check.String()).Add(float64(r.Checks))
	m.shed.WithLabelValues(bottleneck, Cost.String()).Add(float64(r.Costs))
}

func (m *Monitor) writeLog() {
	r := m.unlogged
	m.unlogged = Report{}
	switch {
	case r.bottleneck() != "":
		m.log.Warn(warnings[r.bottleneck()], "checks", r.Checks, "unbilled_costs", r.Costs)
		m.logged = time.Now()
	case !m.logged.IsZero():
		m.log.Info("the overload has ended")
		m.logged = time.Time{}
	}
}
