package agentbench

import (
	"fmt"
	"slices"
	"strings"
)

// JobFigures are those of one round, or the medians of all rounds.
type JobFigures struct {
	PerSecond float64 `json:"requests_per_s"`
	// AllUS is the CPU time of all processes for a request, and the next three are its parts.
	AllUS          float64 `json:"all_cpu_us"`
	ServersUS      float64 `json:"servers_cpu_us"` // the agents, or the peer
	RedisUS        float64 `json:"redis_cpu_us"`
	CoordinatorsUS float64 `json:"coordinators_cpu_us"`
	RaftEntries    float64 `json:"raft_entries_per_s"`
	// Calls and Commands are those of Result.
	Calls    float64 `json:"redis_calls"`
	Commands float64 `json:"redis_commands"`
	P50MS    float64 `json:"p50_ms"`
	P99MS    float64 `json:"p99_ms"`
	P999MS   float64 `json:"p999_ms"`
	// A job without callers has only these: the cores that servers and Redis use, and the script calls in a second.
	IdleCores float64 `json:"idle_cores,omitempty"`
	IdleCalls float64 `json:"idle_redis_calls_per_s,omitempty"`
	// IdleWakeUps are those of one of its servers in a second: see WakeUps.
	IdleWakeUps float64 `json:"idle_wake_ups_per_s,omitempty"`
}

// JobRound is one round of one system. It is clean if all counts but Requests and OverLimit are 0.
type JobRound struct {
	JobFigures
	Requests  int `json:"requests"`
	Denied    int `json:"denied"`
	Unlimited int `json:"unlimited"` // the reply named no limit
	// OverLimit counts the denials that a skewed job provokes. They are not in Denied.
	OverLimit int `json:"over_limit,omitempty"`
	// WithoutRedis counts the decisions that on_store_failure made, and Unbounded what a policy admitted beyond
	// the limit.
	WithoutRedis int `json:"without_redis"`
	Unbounded    int `json:"unbounded"`
	// Far marks a round over distance. Waited counts its requests that waited for another region. Those and its
	// denials are what it measures, so they leave it clean.
	Far    bool `json:"far,omitempty"`
	Waited int  `json:"waited,omitempty"`
}

// flaws says why a round is not clean. It returns "" for one that is.
func (r JobRound) flaws() string {
	var all []string
	add := func(count int, what string) {
		if count > 0 {
			all = append(all, fmt.Sprintf("%d %s", count, what))
		}
	}
	if !r.Far {
		add(r.Denied, "denied")
	}
	add(r.Unlimited, "without a limit")
	add(r.WithoutRedis, "decided without Redis")
	add(r.Unbounded, "admitted by a policy")
	return strings.Join(all, ", ")
}

// JobResult is one system in one job.
type JobResult struct {
	Job    string `json:"job"`
	System string `json:"system"`
	// Keys is the number of customers, of whom WarmKeys have made a request before the first round. It is 0 if the
	// keys are ever new.
	Keys     int `json:"keys"`
	WarmKeys int `json:"warm_keys"`
	Callers  int `json:"callers"`
	// Rate is the number of requests a second. With 0, each caller sends the next request when it has its answer.
	Rate float64 `json:"rate,omitempty"`
	// JobFigures are the medians of all Rounds, also of those that are not clean.
	JobFigures
	// Ratios compare the first system of a job with each of the others. Those have none.
	Ratios []JobRatio `json:"ratios,omitempty"`
	Rounds []JobRound `json:"rounds"`
}

// JobRatio is the CPU time of a request, divided by that of another system in the same round.
type JobRatio struct {
	To     string  `json:"to"`
	Median float64 `json:"median"`
	Least  float64 `json:"least"`
	Most   float64 `json:"most"`
	// Clean is true if all rounds of both systems are.
	Clean bool `json:"clean"`
}

func (r JobResult) clean() bool {
	return !slices.ContainsFunc(r.Rounds, func(round JobRound) bool { return round.flaws() != "" })
}

func (r JobResult) isIdle() bool { return r.IdleCores > 0 }

// summarize sets the medians and ratios of a job's rows, which have the same number of rounds.
func summarize(rows []JobResult) {
	for i := range rows {
		rows[i].JobFigures = medianFigures(rows[i].Rounds)
		if i > 0 && !rows[i].isIdle() {
			rows[0].Ratios = append(rows[0].Ratios, ratioOf(rows[0], rows[i], allCPU))
		}
	}
}

func ratioOf(first, other JobResult, figure func(JobRound) float64) JobRatio {
	var ratios []float64
	for i, round := range first.Rounds {
		ratios = append(ratios, figure(round)/figure(other.Rounds[i]))
	}
	return JobRatio{
		To:     other.System,
		Median: middle(ratios),
		Least:  slices.Min(ratios),
		Most:   slices.Max(ratios),
		Clean:  first.clean() && other.clean(),
	}
}

func medianFigures(rounds []JobRound) JobFigures {
	of := func(figure func(JobRound) float64) float64 {
		var values []float64
		for _, r := range rounds {
			values = append(values, figure(r))
		}
		return middle(values)
	}
	return JobFigures{
		PerSecond:      of(func(r JobRound) float64 { return r.PerSecond }),
		AllUS:          of(func(r JobRound) float64 { return r.AllUS }),
		ServersUS:      of(func(r JobRound) float64 { return r.ServersUS }),
		RedisUS:        of(func(r JobRound) float64 { return r.RedisUS }),
		CoordinatorsUS: of(func(r JobRound) float64 { return r.CoordinatorsUS }),
		RaftEntries:    of(func(r JobRound) float64 { return r.RaftEntries }),
		Calls:          of(func(r JobRound) float64 { return r.Calls }),
		Commands:       of(func(r JobRound) float64 { return r.Commands }),
		P50MS:          of(func(r JobRound) float64 { return r.P50MS }),
		P99MS:          of(func(r JobRound) float64 { return r.P99MS }),
		P999MS:         of(func(r JobRound) float64 { return r.P999MS }),
		IdleCores:      of(idleCores),
		IdleCalls:      of(func(r JobRound) float64 { return r.IdleCalls }),
		IdleWakeUps:    of(idleWakeUps),
	}
}

// middle returns the median of at least one value.
func middle(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
