package telemetry

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// metrics are the agent's own. Their labels come from the rule document and from this package, which
// bounds the number of series. Only the label value comes from requests, for rules that ask for it,
// and values bounds it.
type metrics struct {
	ruleMetrics
	requests   *prometheus.CounterVec
	ok, over   prometheus.Counter // of requests
	failed     prometheus.Counter
	duration   prometheus.Histogram
	delay      prometheus.Histogram
	settled    *prometheus.CounterVec
	uncharged  prometheus.Counter
	prefetched prometheus.Counter
	waited     prometheus.Counter
	unknown    prometheus.Counter
	// hasShadowSetting is Config.ShadowMode, under which a decision counts as if it were enforced.
	hasShadowSetting bool
	unmatched        *prometheus.CounterVec
	config           prometheus.Gauge
	first            prometheus.Gauge
	deadline         prometheus.Gauge
	ready            prometheus.Gauge
	blocks           prometheus.Gauge
	remote           *prometheus.CounterVec

	// series caches the counters of decisions, because looking them up by labels would take longer
	// than the rest of a decision. admissions caches the most frequent ones: admissions by rules in
	// force without a label for values.
	envoyproxy *envoyproxyMetrics // nil if they are off
	series     sync.Map           // seriesKey -> prometheus.Counter
	admissions atomic.Pointer[map[*rules.Rule]*admissionCounters]
	values     values
}

// admissionCounters are the counters of one rule's admissions.
type admissionCounters struct {
	lease, share atomic.Pointer[prometheus.Counter]
}

// noRule is the label rule of a descriptor that no rule matches.
const noRule = "none"

type seriesKey struct {
	rule     *rules.Rule
	value    string
	decision string
	reason   enforce.Reason
}

func newMetrics(reg prometheus.Registerer) *metrics {
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	m := &metrics{
		ruleMetrics: ruleMetrics{
			decisions: prometheus.NewCounterVec(prometheus.CounterOpts{
				Name: "quorate_decisions_total",
				Help: "Decisions, one per descriptor, by rule (none: no rule matched), decision (ok, over, shadow: " +
					"only shadow mode of the rule or its domain has admitted it) and reason. " +
					"The value label is empty unless the rule sets " +
					"detailed_metric or value_to_metric; values beyond 100 per rule or 10,000 in total are " +
					"reported as other. Denials with lease_empty while other regions are idle mean that leases " +
					"follow demand too slowly.",
			}, []string{"rule", "value", "decision", "reason"}),
			unbounded: prometheus.NewCounterVec(prometheus.CounterOpts{
				Name: "quorate_unbounded_admissions_total",
				Help: "Admissions outside the overshoot bound, by rule and the policy that allowed them " +
					"(on_disconnect_hold, on_disconnect_allow, on_store_failure_allow, on_cold_start_admit). " +
					"Any increase means that a limit may be exceeded.",
			}, []string{"rule", "policy"}),
			limit: prometheus.NewGaugeVec(prometheus.GaugeOpts{
				Name: "quorate_limit_tokens_per_second",
				Help: "Global rate limit per key, by rule and limit name (empty for a single limit). " +
					"Beyond the first 1,000 limits, a rule is reported only after a request matches it.",
			}, []string{"rule", "limit"}),
			standing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
				Name: "quorate_standing_share_tokens_per_second",
				Help: "Rate of this region's standing share of the limit, by rule and limit name. " +
					"0 means that even the first request for a key waits for a lease.",
			}, []string{"rule", "limit"}),
			used: map[string][][4]string{},
		},
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_requests_total",
			Help: "Requests by result (ok, over, error). Errors are invalid requests and requests received before " +
				"any rules were loaded; store outages do not count as errors.",
		}, []string{"result"}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "quorate_decision_duration_seconds",
			Help: "Decision latency, excluding transport and the decisions in " +
				"quorate_prefetched_decisions_total, which take about a microsecond. " +
				"It is dominated by the Redis call; values above cold_start_wait or the Redis timeout " +
				"indicate an overloaded host.",
			Buckets: []float64{.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1},
		}),
		delay: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "quorate_delay_seconds",
			Help: "Delay assigned to requests admitted by shaped limits, excluding those with no delay. " +
				"A value near burst/rate means that the limit's queue is full and further requests are denied.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 60},
		}),
		settled: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_settlements_total",
			Help: "Settlements, by how the difference from the estimate was handled (charged, refunded, none; " +
				"lost if Redis was unavailable for a refund). Not included in quorate_requests_total or " +
				"quorate_decisions_total. If nearly all are charged, or nearly all refunded, the estimates are inaccurate.",
		}, []string{"difference"}),
		uncharged: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_uncharged_tokens_total",
			Help: "Settled tokens that were not charged because they exceeded max_debt. " +
				"An increase means that limits undercount usage: raise the estimates or max_debt.",
		}),
		prefetched: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_prefetched_decisions_total",
			Help: "Requests admitted from prefetched tokens, without a Redis call. " +
				"Divide by quorate_requests_total for the fraction of Redis calls saved.",
		}),
		waited: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_cold_start_waits_total",
			Help: "Requests that waited for another region: for a remote charge, a lease or an allowance. " +
				"Divide by quorate_requests_total for their share. " +
				"Increases when demand moves between regions, and with the number of new keys where limits are so " +
				"small that the region has no standing share.",
		}),
		unknown: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_unknown_domain_total",
			Help: "Requests admitted because no rule document defines their domain. Each such domain is logged once.",
		}),
		config: gauge("quorate_config_version", "Version of the rules and share table in effect. "+
			"Agents that stay behind the coordinator's version cannot reach it."),
		first: gauge("quorate_first_incarnation",
			"1 if the region's Redis has never lost its data; 0 if its buckets have started empty since its first start."),
		deadline: gauge("quorate_lease_deadline_seconds", "Time until the region's leases expire unless renewed, "+
			"as of the last read. Normally between about half the session TTL and the full TTL; at 0, "+
			"each rule's on_disconnect applies."),
		ready: gauge("quorate_ready", "1 if /readyz reports ready, 0 otherwise."),
		blocks: gauge("quorate_blocks", "Number of blocks known to this agent, including some expired ones. "+
			"If it differs from other agents for long, this agent can reach neither the coordinators nor a Redis "+
			"that has the blocks."),
		remote: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_remote_charges_total",
			Help: "Remote charges by outcome. A lost payment has cost a rate limit's tokens without admitting a request, " +
				"and an unanswered charge may have. A credit is a hit that was admitted without Redis before its payment, " +
				"and is later repaid or waived.",
		}, []string{"outcome"}),
		unmatched: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_unmatched_descriptors_total",
			Help: "Descriptors that matched no rule, by domain. They are neither limited nor billed, " +
				"unless the domain is strict and denies them. If this increases, check the logged keys for typos.",
		}, []string{"domain"}),
	}
	reg.MustRegister(
		m.decisions, m.unbounded, m.limit, m.standing, m.requests, m.duration, m.delay, m.settled, m.uncharged,
		m.prefetched, m.waited, m.unknown, m.unmatched, m.remote,
		m.config, m.first, m.deadline, m.ready, m.blocks,
	)
	m.admissions.Store(new(map[*rules.Rule]*admissionCounters))
	m.ok = m.requests.WithLabelValues("ok")
	m.over = m.requests.WithLabelValues("over")
	m.failed = m.requests.WithLabelValues("error")
	for _, r := range []string{"charged", "refunded", "lost", "none"} {
		m.settled.WithLabelValues(r)
	}
	for _, outcome := range []string{
		"paid", "denied", "declined", "unanswered", "lost", "paid_for_other", "credit", "repaid", "waived",
	} {
		m.remote.WithLabelValues(outcome)
	}
	return m
}

// decided counts one decision on req. took is 0 if the time was not measured.
func (m *metrics) decided(req *enforce.Request, d *enforce.Decision, err error, took time.Duration) {
	if took > 0 {
		m.duration.Observe(took.Seconds())
	}
	switch {
	case err != nil:
		m.failed.Inc()
		return
	case req.Settle:
		m.settle(req, d)
		return
	case d.Over:
		m.over.Inc()
	default:
		m.ok.Inc()
	}
	if d.Prefetched {
		m.prefetched.Inc()
	}
	if d.Delay > 0 {
		m.delay.Observe(d.Delay.Seconds())
	}
	if d.Waited {
		m.waited.Inc()
	}
	if d.UnknownDomain {
		m.unknown.Inc()
	}
	m.envoyproxy.decided(req, d)
	admissions := *m.admissions.Load()
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if s.Uncharged > 0 {
			m.uncharged.Add(float64(s.Uncharged) / float64(quota.Token))
		}
		cached := admissions[s.Rule].of(s)
		if cached != nil {
			if c := cached.Load(); c != nil {
				(*c).Inc()
				continue
			}
		}
		c := m.counter(s, req.Descriptors[i].Entries, d.Shadowed && !m.hasShadowSetting)
		if cached != nil {
			cached.Store(&c)
		}
		c.Inc()
	}
}

// of returns where the counter of s is cached, nil if it is not.
func (u *admissionCounters) of(s *enforce.Status) *atomic.Pointer[prometheus.Counter] {
	switch {
	case u == nil || s.Over || s.Shadowed:
		return nil
	case s.Reason == enforce.WithinLease:
		return &u.lease
	case s.Reason == enforce.StandingShare:
		return &u.share
	}
	return nil
}

// counter returns the counter of decisions like s on a descriptor with these entries. isSwitched says that the
// shadow switch of the domain has let the request pass.
func (m *metrics) counter(s *enforce.Status, entries []rules.Entry, isSwitched bool) prometheus.Counter {
	k := seriesKey{rule: s.Rule, decision: "ok", reason: s.Reason}
	if s.Rule != nil {
		k.value = m.values.of(s.Rule, entries)
	}
	switch {
	case s.Shadowed, s.Over && isSwitched:
		k.decision = "shadow"
	case s.Over:
		k.decision = "over"
	}
	c, ok := m.series.Load(k)
	if !ok {
		id := noRule
		if s.Rule != nil {
			id = s.Rule.ID
		}
		c, _ = m.series.LoadOrStore(k, m.decision(id, k.value, k.decision, string(k.reason)))
	}
	return c.(prometheus.Counter)
}

// settle counts one settlement. If its descriptors differ, the first one that changes something names the difference.
func (m *metrics) settle(req *enforce.Request, d *enforce.Decision) {
	difference := "none"
	for i := range d.Statuses {
		own := differenceOf(&req.Descriptors[i], &d.Statuses[i])
		if own == "charged" {
			m.uncharged.Add(float64(d.Statuses[i].Uncharged) / float64(quota.Token))
		}
		if difference == "none" {
			difference = own
		}
	}
	m.settled.WithLabelValues(difference).Inc()
}

// differenceOf says what a settlement has done to one descriptor.
func differenceOf(d *enforce.Descriptor, s *enforce.Status) string {
	switch {
	case d.Hits == nil || *d.Hits == 0:
		return "none"
	case d.Refund && s.Uncharged > 0:
		return "lost"
	case d.Refund:
		return "refunded"
	}
	return "charged"
}

// region publishes the region's state.
func (m *metrics) region(s bucket.State) {
	left := 0.0
	if s.Session != 0 && s.Deadline > s.Now {
		left = (s.Deadline - s.Now).Duration().Seconds()
	}
	m.deadline.Set(left)
	first := 0.0
	if _, hasLost := s.LostAt(); !hasLost {
		first = 1
	}
	m.first.Set(first)
}

// adopted publishes the limits in force and removes the series of rules that are gone.
func (m *metrics) adopted(a *lease.Adoption) {
	m.config.Set(float64(a.Version))
	m.publishDomains(a.Set.Domains())
	m.adopt(a, m.values.adopted(a.Set.Rules()))
	counters := make(map[*rules.Rule]*admissionCounters)
	for _, r := range a.Set.Rules() {
		if !r.MetricValues() {
			counters[r] = new(admissionCounters)
		}
	}
	// A decision that began under the old rules may put one of them back; the
	// next change clears it.
	m.series.Clear()
	m.admissions.Store(&counters)
}

// policies are the results of policy.
var policies = []string{"on_cold_start_admit", "on_store_failure_allow", "on_disconnect_allow", "on_disconnect_hold"}

// policy returns the policy that admitted s outside the bound, empty for none.
func policy(s *enforce.Status) string {
	if s.Over || s.Shadowed || s.Limit == nil {
		return ""
	}
	switch {
	case s.Reason == enforce.ColdStart:
		return "on_cold_start_admit"
	case s.Reason == enforce.StoreDegraded && s.Limit.OnStoreFailure == rules.OnStoreFailureAllow:
		return "on_store_failure_allow"
	case s.Reason == enforce.CoordinatorUnreachable && s.Limit.OnDisconnect == rules.OnDisconnectAllow:
		return "on_disconnect_allow"
	case s.Reason == enforce.CoordinatorUnreachable && s.Limit.OnDisconnect == rules.OnDisconnectHold:
		return "on_disconnect_hold"
	}
	return ""
}

// countUnmatched counts a descriptor without a rule. The name of an unknown domain comes from the request alone, so
// it is no label.
func (m *metrics) countUnmatched(req *enforce.Request, d *enforce.Decision) {
	if !d.UnknownDomain && !req.Settle {
		m.unmatched.WithLabelValues(EscapeControls(req.Domain)).Inc()
	}
}

// publishDomains lets the counters begin at 0, so that an alert sees the first typo as an increase.
func (m *metrics) publishDomains(domains []string) {
	for _, domain := range domains[:min(len(domains), maxIdleLimits)] {
		m.unmatched.WithLabelValues(EscapeControls(domain))
	}
}
