package agentbench

import (
	"fmt"
	"io"
	"slices"
)

// The names that the summary finds its figures by.
const (
	planJob        = "plan"
	strictPlanJob  = "real job"
	skewedPlanJob  = "plan with skewed customers"
	shardedRateJob = "rate on 3 primaries"
	fleetJob       = "plan with 20 agents"
	shardedJob     = "plan with 20 agents on 6 primaries"
	idleJob        = "20 idle agents on 6 primaries"

	baseline      = "baseline"
	regionalPeers = "peer in each region"
	withOneRedis  = "quorate, one Redis"
)

// largePlanRule continues localJobRules with limits that the busiest of skewed customers does not reach.
const largePlanRule = `- key: large
  rate_limits:
  - {name: minute, unit: minute, requests_per_unit: 6000000, quota: {enforcement: local_first}}
  - name: month
    unit: month
    requests_per_unit: 100000000
    quota: {algorithm: fixed_window, notify_at: [80%, 100%], enforcement: local_first}
`

// ofBaseline returns the same setup on the binaries of JobConfig.Baseline.
func (s setup) ofBaseline() entrant {
	s.baseline = true
	return entrant{baseline, s}
}

// planJobs measure a local_first rate limit with a monthly budget, in three regions.
func planJobs() []job {
	even := setup{system: Quorate, regions: true, localCustomers: true}
	skewed := even
	skewed.largePlans = true
	peers := entrant{regionalPeers, threePeers}
	return []job{
		{name: planJob, limits: rateAndBudget, callers: 150, entrants: []entrant{{Quorate, even}, peers, even.ofBaseline()}},
		{name: skewedPlanJob, limits: largePlan, callers: 150, entrants: []entrant{{Quorate, skewed}, peers}},
	}
}

// fleetJobs measure one region as it grows. Only the last has the baseline, whose idle agents would take CPU from the
// others.
func fleetJobs() []job {
	ours := func(agents int, l layout) setup {
		return setup{system: Quorate, agents: agents, layout: l, localCustomers: true}
	}
	withPeer := func(agents int, l layout) []entrant {
		return []entrant{{Quorate, ours(agents, l)}, {Peer, setup{system: Peer, agents: agents, layout: l}}}
	}
	largest := ours(20, onSixPrimaries)
	return []job{
		{name: shardedRateJob, limits: rateAlone, callers: 200, entrants: []entrant{
			{Quorate, ours(2, onCluster)}, {withOneRedis, ours(2, oneRedis)},
		}},
		{name: "plan with 2 agents", limits: rateAndBudget, callers: 200, entrants: withPeer(2, oneRedis)},
		{name: "plan with 6 agents", limits: rateAndBudget, callers: 200, entrants: withPeer(6, oneRedis)},
		{name: fleetJob, limits: rateAndBudget, callers: 200, entrants: withPeer(20, oneRedis)},
		{name: shardedJob, limits: rateAndBudget, callers: 200, entrants: withPeer(20, onSixPrimaries)},
		{name: idleJob, limits: rateAndBudget, keys: 1, entrants: []entrant{{Quorate, largest}, largest.ofBaseline()}},
	}
}

// summaryRow divides a figure of a job's first system by that of another one.
type summaryRow struct {
	title, job, to string
	figure         func(JobRound) float64
}

func allCPU(r JobRound) float64    { return r.AllUS }
func redisCPU(r JobRound) float64  { return r.RedisUS }
func idleCores(r JobRound) float64 { return r.IdleCores }

var summaryRows = []summaryRow{
	{"a plan in three regions, all processes, times the peer", planJob, regionalPeers, allCPU},
	{"the same with strict limits", strictPlanJob, regionalPeers, allCPU},
	{"the same with skewed customers", skewedPlanJob, regionalPeers, allCPU},
	{"a strict rate limit with skewed customers, times the peer", skewedRateJob, regionalPeers, allCPU},
	{"a plan's Redis time, times the baseline's", planJob, baseline, redisCPU},
	{"a strict plan, all processes, times the baseline", strictPlanJob, baseline, allCPU},
	{"a plan with 20 agents, times the peer", fleetJob, Peer, allCPU},
	{"the same on 6 primaries", shardedJob, Peer, allCPU},
	{"a rate limit's Redis time on 3 primaries, times one server's", shardedRateJob, withOneRedis, redisCPU},
	{"20 idle agents and their 6 primaries, times the baseline", idleJob, baseline, idleCores},
}

// writeSummary draws the summaryRows of which both systems were measured.
func writeSummary(w io.Writer, rows []JobResult) {
	find := func(job, system string) int {
		return slices.IndexFunc(rows, func(r JobResult) bool { return r.Job == job && r.System == system })
	}
	head := "\nsummary of CPU ratios\n\tmedian\tleast\tmost\t\n"
	for _, row := range summaryRows {
		ours := find(row.job, Quorate)
		other := find(row.job, row.to)
		if ours < 0 || other < 0 {
			continue
		}
		r := ratioOf(rows[ours], rows[other], row.figure)
		fmt.Fprintf(w, "%s%s\t%.2f\t%.2f\t%.2f\t%s\n", head, row.title, r.Median, r.Least, r.Most, mark(r.Clean))
		head = ""
	}
}
