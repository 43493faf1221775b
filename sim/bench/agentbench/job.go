package agentbench

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// jobRules are the limits of a paid API: a rate and a monthly budget for each customer. A visitor has the rate alone.
const jobRules = `
domain: bench
descriptors:
- key: customer
  rate_limits:
  - {name: minute, unit: minute, requests_per_unit: 6000}
  - {name: month, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window, notify_at: [80%, 100%]}}
- key: visitor
  rate_limit: {unit: minute, requests_per_unit: 6000}
`

// localJobRules are jobRules with local_first.
const localJobRules = `
domain: bench
descriptors:
- key: customer
  rate_limits:
  - {name: minute, unit: minute, requests_per_unit: 6000, quota: {enforcement: local_first}}
  - name: month
    unit: month
    requests_per_unit: 100000
    quota: {algorithm: fixed_window, notify_at: [80%, 100%], enforcement: local_first}
- key: visitor
  rate_limit: {unit: minute, requests_per_unit: 6000, quota: {enforcement: local_first}}
`

// peerRules are Rules, jobRules and addressRule for envoyproxy/ratelimit. It has one limit for a descriptor, so a
// customer takes two.
const peerRules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000000000}}
- {key: customer_minute, rate_limit: {unit: minute, requests_per_unit: 6000}}
- {key: customer_month, rate_limit: {unit: month, requests_per_unit: 100000}}
- {key: large_minute, rate_limit: {unit: minute, requests_per_unit: 6000000}}
- {key: large_month, rate_limit: {unit: month, requests_per_unit: 100000000}}
- {key: visitor, rate_limit: {unit: minute, requests_per_unit: 6000}}
- {key: remote_address, rate_limit: {unit: minute, requests_per_unit: 10}}
`

// setup is a way to run a rate limiter.
type setup struct {
	system  string // Quorate or Peer
	layout  layout // of each Redis
	regions bool   // three regions, and for quorate three coordinators; otherwise one server without any
	records bool   // each customer has a record
	far     bool   // there are distances between the regions: see distance.go
	// farLeader puts the leader of such a setup into the worst region.
	farLeader bool
	// enforcement is that of addressRule and steadyRules.
	enforcement string
	// localCustomers takes localJobRules in place of jobRules.
	localCustomers bool
	// largePlans adds largePlanRule to them.
	largePlans bool
	// skewed gets customers by Zipf's law, of whom some exceed their limit.
	skewed bool
	// agents, if set, is the number of servers that share the Redis of one region. Those of quorate have one coordinator.
	agents int
	// baseline runs the binaries of JobConfig.Baseline.
	baseline bool
	// yielding lets the coordinators run only on cores that no other process wants, once the keys are warm.
	yielding bool
	// api is how the servers of a setup with agents are asked.
	api api
}

// rules returns the rule document of a setup with coordinators.
func (s setup) rules() string {
	if s.largePlans {
		return localJobRules + largePlanRule
	}
	if s.localCustomers {
		return localJobRules + addressRule(s.enforcement)
	}
	if s.far {
		return jobRules + addressRule(s.enforcement) + apiKeyRule + steadyRules(s.enforcement)
	}
	return jobRules + addressRule(s.enforcement)
}

// The peer has two ways to serve three regions. As one server with one Redis it keeps one limit, and most requests
// share a round trip, but two regions must call across the world. With a server and a Redis in each region it
// answers locally, as quorate does, but admits the limit three times.
var (
	inRegions     = setup{system: Quorate, regions: true}
	withRecords   = setup{system: Quorate, regions: true, records: true}
	oneAgent      = setup{system: Quorate}
	agentCluster  = setup{system: Quorate, layout: onCluster}
	onePeer       = setup{system: Peer}
	threePeers    = setup{system: Peer, regions: true}
	peerOnCluster = setup{system: Peer, layout: onCluster}
)

// entrant is a setup under the name that it has in the rows of a job.
type entrant struct {
	name string
	setup
}

// limits is the key of a descriptor, which says what limits a request meets.
type limits string

const (
	rateAndBudget limits = "customer"
	largePlan     limits = "large" // its customers are drawn by Zipf's law
	rateAlone     limits = "visitor"
	endlessRate   limits = "user"
	smallRate     limits = "remote_address" // its keys are ever new
)

func (l limits) haveNewKeys() bool { return l == smallRate || l == twoSmallRates }

func (l limits) haveBudget() bool { return l == rateAndBudget || l == largePlan }

// request returns the request of a customer to a system.
func (l limits) request(system string, customer int) load.Request {
	id := strconv.Itoa(customer)
	if l.haveBudget() && system == Peer {
		return request(string(l)+"_minute", id, string(l)+"_month", id)
	}
	return request(string(l), id)
}

// job is a load on several setups. The first is what the job is about, and is compared with each of the others.
type job struct {
	name    string
	limits  limits
	keys    int     // 0 for JobConfig.Customers
	callers int     // 0 measures the idle processes
	rate    float64 // requests a second, 0 for as many as are answered
	// repeats and together are those of load.Plan.
	repeats, together int
	entrants          []entrant
}

// jobs returns all of them. Those that share a setup are neighbours, so that it need not run idle for long.
func jobs() []job {
	ours := entrant{Quorate, inRegions}
	peer := entrant{Peer, onePeer}
	all := []entrant{ours, {regionalPeers, threePeers}, peer}
	customers := []job{
		{name: strictPlanJob, limits: rateAndBudget, callers: 150, entrants: append(all, inRegions.ofBaseline())},
		{name: "real job at 150 a second", limits: rateAndBudget, callers: 150, rate: 150, entrants: all},
		{name: "rate alone", limits: rateAlone, callers: 150, entrants: all},
		{name: "real job with records", limits: rateAndBudget, callers: 150, entrants: []entrant{
			{Quorate, withRecords}, {"quorate, no records", inRegions},
		}},
		{name: "rates on a cluster", limits: endlessRate, keys: population, callers: 50, entrants: []entrant{
			{Quorate, agentCluster}, {withOneRedis, oneAgent}, {Peer, peerOnCluster},
		}},
	}
	customers = append(customers, reserveJob())
	return slices.Concat(modeJobs(), planJobs(), customers, skewedJobs(), visitorJobs(), farJobs(), fleetJobs())
}

// Jobs returns the names of the jobs that RunJobs, RunFloods and RunTraceFloods know, in the order of measurement.
func Jobs() (names []string) {
	for _, j := range jobs() {
		names = append(names, j.name)
	}
	for _, f := range floods {
		names = append(names, f.name)
	}
	return append(names, traceFloodJob)
}

// uses reports whether one of the job's entrants has this setup.
func (j job) uses(s setup) bool {
	return slices.ContainsFunc(j.entrants, func(e entrant) bool { return e.setup == s })
}
