package play

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/live"
)

// Report is the result of a run. The JSON names are an interface: fields that the report of a run
// in virtual time has, too, have the same names.
type Report struct {
	Plan  string `json:"plan"`
	About string `json:"about,omitempty"`
	Seed  uint64 `json:"seed"`
	// DurationS is how long the load ran, including the time after healing.
	DurationS float64 `json:"duration_s"`
	// Rounds is how often the scenario was played.
	Rounds int `json:"rounds"`
	// Partial is true if the run was ended early. Then the last fair shares were not measured.
	Partial      bool     `json:"partial"`
	Coordinators int      `json:"coordinators"`
	Store        string   `json:"store"`
	TTLS         float64  `json:"ttl_s"`
	Regions      []Region `json:"regions"`
	Keys         []Key    `json:"keys"`
	// Utilization is the first key's.
	Utilization float64 `json:"utilization"`
	// Violations are the promises that were broken: Bound, Worst or Liveness.
	Violations []findings.Violation `json:"violations"`
	// Shares is how many fair shares were judged, for all regions and keys. SharesUnjudged is how
	// many others had too few requests for that.
	Shares         int `json:"shares_judged"`
	SharesUnjudged int `json:"shares_unjudged"`
	// Windows is how often fair shares were measured, at most three times in a round: a region may
	// have missed its share because the machine was too busy.
	Windows int  `json:"share_windows"`
	Calm    Calm `json:"calm"`
	// Memory is that of each process. It is empty where there is no /proc.
	Memory []Memory `json:"memory"`
	// Counts is how often each kind of fault was injected.
	Counts        sim.Counts `json:"counts"`
	LeaderChanges int        `json:"leader_changes"`
	FailOvers     int        `json:"fail_overs"`
	// WallClockAheadMS is how far this machine's wall clock, which the stores read, jumped ahead
	// during the run. The audit allows for it.
	WallClockAheadMS float64 `json:"wall_clock_ahead_ms"`
	// Latencies of the decisions about the first key.
	DecisionP50US int64   `json:"decision_p50_us"`
	DecisionP99US int64   `json:"decision_p99_us"`
	Events        []Event `json:"events"`

	plan  plan.Plan // as it was played
	marks []mark
	cells map[string][]findings.Cell
}

// Calm is what was requested while fair shares were measured, when nothing failed.
type Calm struct {
	Offered      quota.Tokens `json:"offered_micro"`
	WrongDenials quota.Tokens `json:"wrong_denials_micro"`
}

// Memory is the memory of one process.
type Memory struct {
	Process string `json:"process"`
	// MB is its memory at the end of each round, without the code of its program.
	MB []float64 `json:"mb"`
	// Restarted is true if a fault has ended the process between the first round and the last.
	Restarted bool `json:"restarted"`
}

// Region is one region of a Report. Its requests are in tokens, and Offered is the sum of the
// others.
type Region struct {
	Name     string `json:"name"`
	Agents   int    `json:"agents"`
	Weight   int64  `json:"weight"`
	Offered  int64  `json:"offered"`
	Admitted int64  `json:"admitted"`
	Denied   int64  `json:"denied"`
	Failed   int64  `json:"failed"`
	Dropped  int64  `json:"dropped"`
}

// Key is one key of a Report. Its Overshoot is certain, see check.Report.
type Key struct {
	Name string `json:"name"`
	findings.KeyReport
	// Failed got no decision, and Dropped was never sent.
	Failed  quota.Tokens `json:"failed_micro"`
	Dropped quota.Tokens `json:"dropped_micro"`
	// Possible is the largest overshoot that the times of requests and answers allow. Allowed is
	// the worst case that the faults allow.
	Possible quota.Tokens `json:"overshoot_possible_micro"`
	Allowed  quota.Tokens `json:"overshoot_allowed_micro"`
	Verdict  Verdict      `json:"verdict"`
}

// mark is a fault of the scenario on the time axis.
type mark struct {
	at   quota.Micros
	text string
}

// Broken reports whether any promise was broken.
func (r Report) Broken() bool { return len(r.Violations) > 0 }

func (r *Region) add(c live.Counts) {
	r.Offered += c.Offered.Floor()
	r.Admitted += c.Admitted.Floor()
	r.Denied += c.Denied.Floor()
	r.Failed += c.Failed.Floor()
	r.Dropped += c.Dropped.Floor()
}

// report returns the report of the run so far.
func (r *run) report(partial bool, sight live.Sight) Report {
	took := r.conductor.now()
	out := Report{
		Plan: r.plan.Name, About: r.About, Seed: r.seed, DurationS: round(took), Rounds: int(r.conductor.rounds), Partial: partial,
		Coordinators: r.coordinators, Store: string(r.store), TTLS: r.timing.TTL.Seconds(),
		Violations: []findings.Violation{}, LeaderChanges: sight.Changes, Windows: r.measured,
		Calm: r.calm, Memory: r.memories(),
		WallClockAheadMS: float64(r.world.WallClockAhead().Microseconds()) / 1000,
		plan:             r.plan, cells: r.series.cells,
	}
	out.plan.Duration = min(quota.MicrosOf(took), r.span+quota.MicrosOf(time.Duration(max(0, r.windows-1))*r.window()))
	if out.Rounds > 1 {
		out.plan.Duration = quota.MicrosOf(took)
	}
	for _, e := range r.events {
		out.marks = append(out.marks, mark{e.At, e.String()})
	}
	out.Events, out.Counts = r.conductor.history()
	tallies := r.tally()
	out.DecisionP50US, out.DecisionP99US = int64(tallies[0].P50), int64(tallies[0].P99)
	out.Utilization = math.Round(tallies[0].Utilization()*10_000) / 10_000
	for i, one := range r.plan.Regions {
		region := Region{Name: one.Name, Agents: one.Agents, Weight: one.Weight}
		for _, t := range tallies {
			region.add(t.Regions[one.Name])
		}
		out.Regions = append(out.Regions, region)
		out.FailOvers += r.world.Regions()[i].FailOvers()
	}
	for k, t := range tallies {
		out.Keys = append(out.Keys, r.key(k, t, &out))
	}
	for _, s := range r.judged {
		if !s.judged() {
			out.SharesUnjudged++
			continue
		}
		out.Shares++
		if s.missed() {
			out.Violations = append(out.Violations, findings.Violation{
				Promise: "Liveness", At: s.at, What: fmt.Sprintf("of %s %v", out.Keys[s.key].Name, s.share),
			})
		}
	}
	return out
}

// memories returns the memory by process.
func (r *run) memories() (all []Memory) {
	if len(r.memory) == 0 {
		return []Memory{}
	}
	for i, first := range r.memory[0] { // each round has the same processes
		one := Memory{Process: first.Process}
		for _, round := range r.memory {
			one.MB = append(one.MB, math.Round(float64(round[i].Bytes)/1e5)/10)
			one.Restarted = one.Restarted || round[i].PID != first.PID
		}
		all = append(all, one)
	}
	return all
}

// key returns the report of one key, and adds its violations to out.
func (r *run) key(k int, t live.Tally, out *Report) Key {
	audit, allowed, verdict := r.judge(k)
	one := r.plan.Keys[k]
	var names []string
	for _, e := range one.Entries {
		names = append(names, e.Key+"="+e.Value)
	}
	key := Key{
		Name: strings.Join(names, ","), Failed: t.Counts.Failed, Dropped: t.Counts.Dropped,
		Possible: audit.Possible, Allowed: allowed, Verdict: verdict,
		KeyReport: findings.KeyReport{
			Key:     r.set.Match(one.Domain, one.Entries).Key(one.Domain, one.Entries, 0),
			Offered: t.Counts.Offered, Admitted: t.Counts.Admitted, Denied: t.Counts.Denied, Ideal: t.Ideal,
			WrongDenials: t.WrongDenials, Overshoot: audit.Certain,
			Regions: map[string]quota.Tokens{}, Limit: r.limits[k].Limit,
		},
	}
	for name, c := range t.Regions {
		key.Regions[name] = c.Admitted
	}
	broken := func(promise, format string, args ...any) {
		out.Violations = append(out.Violations, findings.Violation{
			Promise: promise, At: out.plan.Duration, What: fmt.Sprintf(format, args...),
		})
	}
	if verdict == Broken && allowed == 0 {
		broken("Bound", "%v tokens more of %s than B + R*W in some window", audit.Certain, key.Name)
	} else if verdict == Broken {
		broken("Worst", "%v tokens more of %s than B + R*W in some window, and %v is the most that the broken assumptions allow", audit.Certain, key.Name, allowed)
	}
	return key
}

func round(d time.Duration) float64 { return math.Round(d.Seconds()*1000) / 1000 }
