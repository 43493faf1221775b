package bench

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
)

// Result is one workload on one system. The JSON names are an interface.
type Result struct {
	Workload    string  `json:"workload"`
	System      string  `json:"system"`
	Utilization float64 `json:"utilization"`
	// OvershootTokens is the worst overshoot of any key in any window.
	OvershootTokens float64 `json:"overshoot_tokens"`
	// WrongDenials is the part of all requests that was denied although one central
	// bucket would have admitted them, see check.Reference. A request counts with its cost.
	WrongDenials float64 `json:"wrong_denial_share"`
	// TimeToFairMS is the time from a step of demand until the region has a lease of 95 % of its
	// fair share, 0 if the workload has no step.
	TimeToFairMS float64 `json:"time_to_fair_ms"`
	// LogEntriesPerS and MessagesPerS are the cost of coordination. They are not measured for local_first.
	LogEntriesPerS float64 `json:"log_entries_per_s"`
	MessagesPerS   float64 `json:"messages_per_s"`
	// Waited is the part of all requests that waited for another region, see sim.Report. It is 0 for the models of other
	// systems, which answer at once.
	Waited float64 `json:"waited_share"`
}

// Systems are the names of the measured systems, quorate first.
var Systems = []string{"quorate", "ideal", "static", "independent", "gossip", localFirst}

// Run measures a workload on every system, with the same requests from a seed.
func Run(w Workload, seed uint64) ([]Result, error) {
	limit, err := limitOf(w.Plan)
	if err != nil {
		return nil, fmt.Errorf("workload %s: %w", w.Name, err)
	}
	n := int64(len(w.Plan.Regions))
	share := quota.Capacity{
		Rate:  quota.Rate{Tokens: limit.Rate.Tokens / quota.Tokens(n), Per: limit.Rate.Per},
		Burst: limit.Burst / quota.Tokens(n),
	}
	own, err := RunQuorate(w, seed)
	if err != nil {
		return nil, err
	}
	decided, waited, err := playLocalFirst(w.Plan, seed)
	if err != nil {
		return nil, fmt.Errorf("workload %s: %w", w.Name, err)
	}
	results := []Result{own}
	central := newBuckets(limit)
	for _, s := range []struct {
		name string
		system
	}{
		{"ideal", oneRegion{central}},
		{"static", newBuckets(share)},
		{"independent", newBuckets(limit)},
		{"gossip", newGossip(limit, w.Plan)},
		{localFirst, decided},
	} {
		r := measure(w.Plan, seed, limit, s.system)
		r.Workload, r.System = w.Name, s.name
		if s.name == "gossip" {
			r.MessagesPerS = float64(n*(n-1)) * float64(quota.Second) / float64(gossipEvery)
		}
		if s.name == localFirst {
			r.Waited = waited
		}
		results = append(results, r)
	}
	return results, nil
}

// oneRegion sends the requests of all regions to one central bucket.
type oneRegion struct{ *buckets }

func (o oneRegion) offer(r request) bool {
	r.region = 0
	return o.buckets.offer(r)
}

// RunQuorate measures a workload on quorate alone.
func RunQuorate(w Workload, seed uint64) (Result, error) {
	report, err := sim.Run(w.Plan, seed)
	if err != nil {
		return Result{}, fmt.Errorf("workload %s: %w", w.Name, err)
	}
	if report.Broken() {
		return Result{}, fmt.Errorf("workload %s: %w: %s: %s", w.Name, sim.ErrBroken, report.Violations[0].Promise, report.Violations[0].What)
	}
	out := Result{
		Workload: w.Name, System: "quorate", Waited: report.WaitedShare,
		LogEntriesPerS: float64(report.Entries) / report.SimSeconds,
		MessagesPerS:   float64(report.Messages) / report.SimSeconds,
	}
	var offered, admitted, ideal, wrong quota.Tokens
	for _, k := range report.Keys {
		offered, wrong = offered+k.Offered, wrong+k.WrongDenials
		admitted, ideal = admitted+k.Admitted, ideal+k.Ideal
		out.OvershootTokens = max(out.OvershootTokens, inTokens(k.Overshoot))
	}
	out.Utilization, out.WrongDenials = part(admitted, ideal, 1), part(wrong, offered, 0)
	if w.Step > 0 {
		out.TimeToFairMS = timeToFair(w, report)
	}
	return out, nil
}

// part returns a part of a whole, or none if the whole is 0.
func part(of, whole quota.Tokens, none float64) float64 {
	if whole == 0 {
		return none
	}
	return float64(of) / float64(whole)
}

// timeToFair returns how long after the step every region of w.Steps had a lease of 95 % of its
// fair share, in milliseconds, or -1 if one never had it.
func timeToFair(w Workload, r sim.Report) float64 {
	at := start + quota.MicrosOf(w.Step)
	fair := sim.FairShares(w.Plan, w.Step)
	worst := 0.0
	for _, region := range w.Steps {
		took := -1.0
		lease := 0.0
		for _, l := range r.Leases {
			if l.Region != region {
				continue
			}
			if l.At > at && lease >= 0.95*fair[region] {
				break
			}
			lease = l.Lease.Rate.PerSecond()
			if l.Lease.Rate.PerSecond() >= 0.95*fair[region] {
				took = max(0, float64(l.At-at)) / float64(quota.Second) * 1000
				if l.At > at {
					break
				}
			}
		}
		if took < 0 {
			return -1
		}
		worst = max(worst, took)
	}
	return worst
}

// Fair is the goal for the time to the fair share.
const Fair = 570 * time.Millisecond
