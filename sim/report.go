package sim

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/world"
)

// Report is what a run found.
type Report struct {
	Plan string `json:"plan"`
	Seed uint64 `json:"seed"`
	// SimSeconds is the virtual time that passed.
	SimSeconds float64                    `json:"sim_seconds"`
	Keys       []findings.KeyReport       `json:"keys"`
	Violations []findings.Violation       `json:"violations"`
	Entries    int                        `json:"log_entries"`
	Messages   int                        `json:"messages"`
	Events     uint64                     `json:"events"`
	Counts     Counts                     `json:"counts"`
	Hash       string                     `json:"hash"` // of the ledger at the end, and so of the run
	Cells      map[string][]findings.Cell `json:"-"`
	Leases     []findings.LeaseChange     `json:"-"` // with Plan.KeepLeases
	// Features are those of the plan, or those that the seed has drawn for it.
	Features []string `json:"features,omitempty"`
	// Known are the broken promises whose cause the guarantees name as a known finding. They are not in Violations.
	Known []findings.Violation `json:"known,omitempty"`
	// KeySeconds is the sum of the times for which each key was audited. Tolerated says for how many of them each
	// tolerance of the checkers has applied.
	KeySeconds int    `json:"key_seconds"`
	Tolerated  Counts `json:"tolerated_key_seconds,omitempty"`
	// Waited is how many requests of the load waited for another region: for a remote charge, a lease or an allowance.
	// WaitedShare is their part of all that were admitted or denied, from 0 to 1. Costs do not count.
	Waited      int     `json:"waited"`
	WaitedShare float64 `json:"waited_share"`
	// SeenOvershoot is the worst overshoot of a strict rate limit that callers have seen, in bursts, for each kind of key
	// that the run has. No exception is subtracted: see Sweep.SeenOvershoot.
	SeenOvershoot map[string]float64 `json:"seen_overshoot_bursts,omitempty"`
}

// Counts say how often something happened.
type Counts map[string]int

// Broken reports whether any promise was broken.
func (r Report) Broken() bool { return len(r.Violations) > 0 }

// SinceStart returns the report with the times of its violations counted from the start of the plan's load, as traces
// show them.
func (r Report) SinceStart(p *plan.Plan) Report {
	r.Violations = since(p.Start, r.Violations)
	r.Known = since(p.Start, r.Known)
	return r
}

func since(start quota.Micros, all []findings.Violation) (shifted []findings.Violation) {
	for _, v := range all {
		v.At -= start
		shifted = append(shifted, v)
	}
	return shifted
}

func reportOf(p *plan.Plan, seed uint64, r *world.Report) Report {
	return Report{
		Plan: p.Name, Seed: seed, SimSeconds: float64(p.Duration) / float64(quota.Second), Features: r.Features,
		Entries: r.Entries, Messages: r.Messages, Events: r.Events, Counts: r.Counts, Hash: r.Hash, Cells: r.Cells,
		KeySeconds: r.Tolerances.KeySeconds, Tolerated: r.Tolerances.Applied,
		Waited: r.Waited, WaitedShare: float64(r.Waited) / float64(max(r.Decided, 1)),
		SeenOvershoot: r.SeenOvershoot, Keys: r.Keys, Violations: r.Violations, Known: r.Known, Leases: r.Leases,
	}
}
