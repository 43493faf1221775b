package coordinator

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/quota"
)

// Outcomes of proposals.
const (
	outcomeApplied    = "applied"
	outcomeNotApplied = "not_applied"
	outcomeUnknown    = "unknown"
	outcomeRefused    = "refused"
)

// metrics has the counters. All other metrics are read at each scrape, see state.
type metrics struct {
	node          *Node
	proposals     *prometheus.CounterVec
	ops           *prometheus.CounterVec
	commitSeconds prometheus.Histogram
	terms         prometheus.Counter
	doubtful      prometheus.Counter
	rulesFailures prometheus.Counter
	loadErrors    prometheus.Counter // rulesFailures, for alerts that were written for envoyproxy/ratelimit
	books         booksMetrics
}

func newMetrics(reg prometheus.Registerer, n *Node) *metrics {
	m := &metrics{
		node: n, books: newBooksMetrics(reg, n),
		proposals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_proposals_total",
			Help: "Log entries proposed by this node as the leader, by outcome: applied, not_applied, " +
				"unknown (timed out; replanned), refused (from a deposed leader). " +
				"About one a second when nothing changes, regardless of the number of leases, and one per budget round.",
		}, []string{"outcome"}),
		ops: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_operations_total",
			Help: "Operations in the entries that this node proposed, by outcome: applied, " +
				"or refused by the ledger. Refused operations were planned from stale state; investigate a steady stream of them.",
		}, []string{"outcome"}),
		commitSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "quorate_commit_duration_seconds",
			Help: "Time from proposing an entry until it is applied here. " +
				"About a round trip to the nearer follower plus its disk write; lease changes wait for it, decisions never do.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15),
		}),
		terms: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_terms_led_total",
			Help: "Terms that this node has led since it started. More than a few a day mean that nodes or the network between them are unstable.",
		}),
		doubtful: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_doubtful_payments_total",
			Help: "Remote charges whose payer has not answered the leader. Each may have cost a rate limit's tokens.",
		}),
		rulesFailures: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_rules_failures_total",
			Help: "Times that the --rules directory or servers started failing. " +
				"The current rules stay in effect (a new cluster has none); see the log for details.",
		}),
		loadErrors: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "ratelimit_service_config_load_error", Help: "Times that rules could not be loaded.",
		}),
	}
	for _, o := range []string{outcomeApplied, outcomeNotApplied, outcomeUnknown, outcomeRefused} {
		m.proposals.WithLabelValues(o)
	}
	for _, o := range []string{outcomeApplied, outcomeRefused} {
		m.ops.WithLabelValues(o)
	}
	info := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_build_info", Help: "Always 1; the label holds the version of this binary.",
		ConstLabels: prometheus.Labels{"version": n.cfg.Version},
	})
	info.Set(1)
	reg.MustRegister(m.proposals, m.ops, m.commitSeconds, m.terms, m.doubtful, m.rulesFailures, info, state{n})
	if n.cfg.Rules != nil {
		reg.MustRegister(m.loadErrors)
	}
	return m
}

// operations counts the outcomes of an entry's operations.
func (m *metrics) operations(errs []error) {
	refused := 0
	for _, err := range errs {
		if err != nil {
			refused++
		}
	}
	m.ops.WithLabelValues(outcomeRefused).Add(float64(refused))
	m.ops.WithLabelValues(outcomeApplied).Add(float64(len(errs) - refused))
}

// state is a collector that reads the node at each scrape.
type state struct{ n *Node }

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

var (
	descReady = desc("quorate_ready", "1 while /readyz reports ok: the node knows the leader, "+
		"has nearly caught up with the commit index and, with --rules, rules are in effect.")
	descDisk = desc("quorate_data_dir_free_bytes",
		"Free space on the disk of the data directory. A node that cannot write stops.")
	descLeading = desc("quorate_leading",
		"1 if this node is the leader and is serving. The sum over all nodes is 1, except briefly after an election.")
	descTerm    = desc("quorate_raft_term", "Raft term of this node. Equal on all nodes except during elections.")
	descCommit  = desc("quorate_raft_commit_index", "Last log index known to be committed.")
	descApplied = desc("quorate_raft_applied_index",
		"Last log index applied to the ledger. If it is far below the commit index, this node is catching up.")
	descVoters    = desc("quorate_raft_voters", "Voting members. Dead members are not removed automatically.")
	descTolerance = desc("quorate_raft_failure_tolerance",
		"How many more voters can fail without losing quorum; leader only. At 0, the next failure blocks all changes.")
	descAnswering = desc("quorate_raft_voters_answering",
		"Healthy voters, which answer the leader and have lately stored its log, including itself; leader only.")
	descClock = desc("quorate_ledger_clock_seconds_total",
		"The ledger clock. It runs at 1 s/s, and pauses while there is no leader; so do the pools.")
	descRegions  = desc("quorate_regions", "Registered regions.")
	descSessions = desc("quorate_sessions",
		"Regions with a live session. A region without one is partitioned or has no agent.")
	descSilent = desc("quorate_sessions_silent",
		"Live sessions marked silent: they expire soon unless an agent reports.")
	descAccounts = desc("quorate_accounts",
		"Keys that outgrew the standing shares. Each uses memory until its traffic subsides.")
	descUsed = desc("quorate_accounts_used_ratio", "Fraction of the account capacity in use, "+
		"overall or in the fullest region. At 1, further keys get only standing shares.")
	descOverdrawn = desc("quorate_overdrawn_accounts", "Accounts whose pool is below zero, "+
		"because a limit was lowered or a region was lost: leases are being recalled. If it stays above zero, "+
		"a region is not responding.")
	descConfig      = desc("quorate_config_version", "Combined version of the rules and the share table.")
	descRules       = desc("quorate_rules_version", "Version of the rules.")
	descOutstanding = desc("quorate_config_outstanding_regions", "Regions that have not confirmed the newest "+
		"configuration, other than drained ones.")
	descRulesOK = desc("quorate_rules_in_force", "1 while the rules in effect match the --rules directory or "+
		"servers; 0 if those are invalid, unavailable or different. Alert if it is 0 for a minute, "+
		"and see the log for the cause.")
	descSilence = desc("quorate_region_silence_seconds", "Time since an agent of the region last reported; "+
		"leader only. Beyond the TTL of 10 s the region serves its standing share. A drained region has none.", "region")
	descAgents  = desc("quorate_region_agents", "Connected agents in the region; leader only.", "region")
	descFlights = desc("quorate_region_assignments_in_flight", "Lease changes in flight to the region; "+
		"leader only. If it stays high, the region's store is slow or its agents are stuck.", "region")
	descLeased = desc("quorate_region_leases", "Leases that the region holds beyond its standing shares.", "region")
	descAsleep = desc("quorate_region_shares_asleep",
		"Per-key standing shares that the region is not using, and that other regions may therefore borrow.", "region")
	descRate = desc("quorate_rule_leased_tokens_per_second",
		"Refill rate that regions hold as leases, by rule and region, over all keys of the rule.", "rule", "region")
	descKeys     = desc("quorate_planner_keys", "Keys whose demand the leader tracks.")
	descHeadroom = desc("quorate_worst_headroom_tokens", "Smallest margin between the admissions that regions "+
		"reported and the overshoot bound, over all accounts in this term; leader only. Alert below zero: "+
		"the bound was violated. It allows for reporting delay, so small overshoots go undetected.")

	descLocalFirst = desc("quorate_local_first_keys", "Local-first rate limit keys that the leader tracks. "+
		"Near local_first_keys, buckets are evicted before they have refilled.")
	descWithoutRedis = desc("quorate_region_without_redis", "1 while an agent of the region reports that its Redis "+
		"is unavailable; leader only. Such a region still serves requests, even if its silence grows.", "region")
)

// Describe implements prometheus.Collector.
func (s state) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descReady, descDisk, descLeading, descTerm, descCommit, descApplied, descVoters, descAnswering, descTolerance, descClock, descRegions,
		descSessions, descSilent, descAccounts, descUsed, descOverdrawn, descConfig, descRules, descOutstanding, descRulesOK,
		descSilence, descAgents, descFlights, descLeased, descAsleep, descRate, descKeys, descHeadroom,
		descLocalFirst, descWithoutRedis,
	} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (s state) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(descReady, one(s.n.ready() == nil))
	if free, err := freeBytes(s.n.cfg.DataDir); err == nil { // else there is no such metric
		gauge(descDisk, free)
	}
	if !s.n.opened.Load() {
		return
	}
	r := s.n.raft.Status()
	voters, answer := raftnode.Voters(r.Members)
	gauge(descTerm, float64(r.Term))
	gauge(descCommit, float64(r.Commit))
	gauge(descApplied, float64(r.Applied))
	gauge(descVoters, float64(voters))
	if r.Role == "leader" {
		gauge(descAnswering, float64(answer))
		gauge(descTolerance, float64(answer-voters/2-1))
	}
	if s.n.rules != nil {
		gauge(descRulesOK, one(!s.n.rules.failed.Load()))
	}
	s.n.fsm.View(func(l *ledger.Ledger) { collectLedger(l, gauge, ch) })
	t := s.n.serving.Load()
	gauge(descLeading, one(t != nil))
	if t == nil {
		return
	}
	var contacts []planner.Contact
	var keys, localFirst int
	var worst quota.Tokens
	var hasWorst bool
	drained := map[string]bool{}
	t.with(func(now quota.Micros, l *ledger.Ledger) {
		for _, r := range l.Regions() {
			drained[r.Name] = l.Drained(r) == nil
		}
		contacts, keys = t.planner.Contacts(now), t.planner.Keys()
		localFirst = t.planner.LocalFirstKeys()
		worst, hasWorst = t.headroom.Worst()
	})
	gauge(descKeys, float64(keys))
	gauge(descLocalFirst, float64(localFirst))
	if hasWorst {
		gauge(descHeadroom, float64(worst)/1e6)
	}
	for _, c := range contacts {
		if !drained[c.Region] { // its agents may stop, because it holds nothing
			gauge(descSilence, c.Silence.Duration().Seconds(), c.Region)
		}
		gauge(descAgents, float64(len(c.Agents)), c.Region)
		gauge(descWithoutRedis, one(c.StoreAway), c.Region)
		gauge(descFlights, float64(c.Flights), c.Region)
	}
}

func one(ok bool) float64 {
	if ok {
		return 1
	}
	return 0
}

// collectLedger reads the replicated state: the same values on every node.
func collectLedger(l *ledger.Ledger, gauge func(*prometheus.Desc, float64, ...string), ch chan<- prometheus.Metric) {
	sessions, silent, outstanding := 0, 0, 0
	for _, r := range l.Regions() {
		if r.Session != nil {
			sessions++
			silent += int(one(r.Session.Silent))
		}
		if r.Confirmed != l.Current().Version && l.Drained(r) != nil {
			outstanding++
		}
	}
	type cell struct{ rule, region string }
	leases, asleep, rates := map[string]int{}, map[string]int{}, map[cell]float64{}
	overdrawn := 0
	l.Accounts(func(a *ledger.Account) bool {
		if p := a.Pool(); p.Burst < 0 || p.Rate.Tokens < 0 {
			overdrawn++
		}
		for _, h := range a.Holdings() {
			if h.Asleep(a.Share(h.Region)) {
				asleep[h.Region]++
			}
			if h.Leased {
				leases[h.Region]++
				rates[cell{a.Rule(), h.Region}] += a.Limit().Steady(h.Lease).PerSecond()
			}
		}
		return true
	})
	ch <- prometheus.MustNewConstMetric(descClock, prometheus.CounterValue, l.Clock().Duration().Seconds())
	gauge(descRegions, float64(len(l.Regions())))
	gauge(descSessions, float64(sessions))
	gauge(descSilent, float64(silent))
	gauge(descAccounts, float64(l.Len()))
	gauge(descOverdrawn, float64(overdrawn))
	gauge(descConfig, float64(l.Current().Version))
	gauge(descRules, float64(l.Current().RulesVersion))
	gauge(descOutstanding, float64(outstanding))
	used := float64(l.Len()) / ledger.MaxAccounts
	for _, r := range l.Regions() {
		used = max(used, float64(l.Beyond(r.Name))/(ledger.MaxAccounts/2))
		gauge(descLeased, float64(leases[r.Name]), r.Name)
		gauge(descAsleep, float64(asleep[r.Name]), r.Name)
	}
	gauge(descUsed, used)
	for c, v := range rates {
		gauge(descRate, v, c.rule, c.region)
	}
}
