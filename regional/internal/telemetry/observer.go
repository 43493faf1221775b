// Package telemetry turns what happens in an agent into metrics, log lines and activity reports. The agent tells one
// Observer, which has a method for each event:
//
//	                     ┌─► metrics*.go ───► Prometheus
//	agent ──► Observer ──┼─► log_*.go ──────► the log
//	                     └─► activity*.go ──► the leader, which shows them to operators
//
// Nothing here changes a decision. Requests can bring any number of keys and values, so whatever they can add to is
// bounded: series, log lines and reports. The agent logs its own changes of state, such as a start or new rules.
package telemetry

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/envoyrls"
	"github.com/quorate/quorate/regional/internal/uplink"
)

// Config sets up an Observer.
type Config struct {
	Region, Version string
	ShadowMode      bool
	// Alone says that the agent has no coordinators, so that nobody collects its activity.
	Alone bool
	// DenialLog is how many denials a second are logged, 0 for none.
	DenialLog int
	// EnvoyproxyMetrics adds the metrics of envoyproxy/ratelimit. Hits above NearLimitRatio of a limit are near it.
	EnvoyproxyMetrics bool
	NearLimitRatio    float64

	// Start is the time from which decisions count theirs.
	Start time.Time
	// Wall is the clock that selects fixed windows.
	Wall func() quota.Micros
	// AskForSync says that there is activity to collect. It must not block.
	AskForSync func()

	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Observer is told what happens in one agent. It is safe for concurrent use, once Watch has returned.
type Observer struct {
	metrics    *metrics
	activity   *activity
	registerer prometheus.Registerer
	enforcer   *decider.Enforcer

	log        *slog.Logger
	denials    *denialLog // nil when denials are not logged
	unmatched  unmatchedLog
	deadlines  deadlineLog
	sources    sourceLog
	undeclared undeclaredCosts

	unboundedLog, failureLog, blocksLog Sampler
}

// New returns an observer, and registers its metrics. Call Watch before the agent runs.
func New(cfg Config) *Observer {
	reg := cfg.Registerer
	registerBuildInfo(reg, cfg.Version)
	registerAgentInfo(reg, cfg.Region)
	registerShadowMode(reg, cfg.ShadowMode)
	registerClock(reg, cfg.Wall)
	o := &Observer{
		metrics: newMetrics(reg), registerer: reg,
		log: cfg.Logger, denials: newDenialLog(cfg.Logger, cfg.DenialLog), unmatched: unmatchedLog{log: cfg.Logger},
	}
	o.metrics.hasShadowSetting = cfg.ShadowMode
	if cfg.EnvoyproxyMetrics {
		o.metrics.envoyproxy = newEnvoyproxyMetrics(reg, &o.metrics.values, cfg.NearLimitRatio)
	}
	o.activity = &activity{
		metrics: o.metrics, denials: &budgetDenials{report: cfg.AskForSync},
		version: cfg.Version, reported: decided{at: cfg.Start},
	}
	if !cfg.Alone {
		o.activity.latest = newLatestDenials(cfg.AskForSync, o.rulesInForce)
		o.activity.heavy = newHeavyHitters(cfg.Start, cfg.AskForSync)
	}
	return o
}

// Watch registers the metrics that are read from the enforcer. That is created after the observer, because it reports
// to it.
func (o *Observer) Watch(e *decider.Enforcer) {
	o.enforcer = e
	registerUncounted(o.registerer, e)
	o.registerer.MustRegister(shadowSwitchCollector{e})
}

func (o *Observer) rulesInForce() *rules.Set {
	if inForce := o.enforcer.InForce(); inForce != nil {
		return inForce.Set
	}
	return nil
}

// Activity returns what the sync loop collects for the leader.
func (o *Observer) Activity() uplink.Activity { return o.activity }

// Decided counts a decision on req, or its error, and logs what is unusual about it. took is 0 if the time was not
// measured. Every check comes through here, so a usual admission must take no lock and allocate nothing.
func (o *Observer) Decided(req *enforce.Request, d *enforce.Decision, err error, took time.Duration) {
	if req.HasSecrets() {
		req = o.guardSecrets(req, d, err)
	}
	o.metrics.decided(req, d, err, took)
	for i := range d.Statuses {
		if r := d.Statuses[i].Reason; r != enforce.WithinLease && r != enforce.StandingShare {
			o.notice(req, d, i)
		}
	}
}

// notice logs what is worth a line of the answer for descriptor i: no rule, a denial, or an admission
// outside the bound. It also counts the latter.
func (o *Observer) notice(req *enforce.Request, d *enforce.Decision, i int) {
	s := &d.Statuses[i]
	if s.Reason == enforce.NoRule || s.Reason == enforce.Unmatched {
		o.metrics.countUnmatched(req, d)
		o.unmatched.saw(req.Domain, req.Descriptors[i].Entries, d.UnknownDomain)
	}
	if latest := o.activity.latest; latest != nil && d.Over && s.Denies() {
		latest.add(req.Domain, req.Descriptors[i].Entries, s)
	}
	if o.denials != nil && (s.Over || s.Shadowed) {
		o.denials.saw(time.Now(), req, i, d)
	}
	p := policy(s)
	if p == "" {
		return
	}
	o.metrics.unbounded.WithLabelValues(EscapeControls(s.Rule.ID), p).Inc()
	if more, ok := o.unboundedLog.Sample(time.Now()); ok {
		o.log.Warn("admitting outside the overshoot bound, as the rule's policy allows",
			"rule", s.Rule.ID, "policy", p, "more_since_last_line", more)
	}
}

// Rejected counts a request that has waited behind others, and gets their denial without a decision of its own.
func (o *Observer) Rejected(req *enforce.Request, d *enforce.Decision) {
	o.metrics.decided(req, d, nil, 0)
}

// HasShortDeadline reports whether a check that has just arrived at a port has too little time. Pass it to Answered.
func (o *Observer) HasShortDeadline(ctx context.Context) bool { return o.deadlines.isShort(ctx) }

// Answered notes a check from a port that has asked for tokens, and warns once if most have too little time.
func (o *Observer) Answered(req *enforce.Request, d *enforce.Decision, hadShortDeadline bool) {
	o.deadlines.saw(o.log, req, d, hadShortDeadline)
}

// MeasureEnvoy returns decide, with the metrics that envoyproxy/ratelimit has of its gRPC service if they are on.
func (o *Observer) MeasureEnvoy(decide envoyrls.Decide) envoyrls.Decide {
	return o.metrics.envoyproxy.measure(decide)
}

// KeyUsed is decider.Config.Decided, and finds the heavy hitters. An agent that is Alone must not call it.
func (o *Observer) KeyUsed(now time.Duration, u quota.Usage) { o.activity.heavy.add(now, u) }

// BudgetDenied is decider.Config.Denied.
func (o *Observer) BudgetDenied(k quota.Key, cost quota.Tokens) { o.activity.denials.add(k, cost) }

// RemoteCharged is decider.RemoteConfig.Count.
func (o *Observer) RemoteCharged(_ quota.ChargeID, outcome string) {
	o.metrics.remote.WithLabelValues(outcome).Inc()
}

// Adopted publishes a configuration that replaces old, which may be nil.
func (o *Observer) Adopted(old, a *lease.Adoption) {
	o.metrics.adopted(a)
	o.metrics.envoyproxy.adopted(old, a)
}

// ConfigUnusable counts a configuration that cannot be adopted.
func (o *Observer) ConfigUnusable() { o.metrics.envoyproxy.unusable() }

// RegionRead publishes the region's state, as its store has just returned it.
func (o *Observer) RegionRead(s bucket.State) { o.metrics.region(s) }

// BlocksChanged publishes how many blocks the agent knows.
func (o *Observer) BlocksChanged(count int) { o.metrics.blocks.Set(float64(count)) }

// ReadinessChanged publishes whether the agent can decide.
func (o *Observer) ReadinessChanged(isReady bool) {
	if isReady {
		o.metrics.ready.Set(1)
	} else {
		o.metrics.ready.Set(0)
	}
}
