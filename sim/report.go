package sim

import "github.com/quorate/quorate/coordinator/quota"

// Report is what a run found.
type Report struct {
	Plan string `json:"plan"`
	Seed uint64 `json:"seed"`
	// SimSeconds is the virtual time that passed.
	SimSeconds float64           `json:"sim_seconds"`
	Keys       []KeyReport       `json:"keys"`
	Violations []Violation       `json:"violations"`
	Entries    int               `json:"log_entries"`
	Messages   int               `json:"messages"`
	Events     uint64            `json:"events"`
	Counts     Counts            `json:"counts"`
	Hash       string            `json:"hash"` // of the ledger at the end, and so of the run
	Cells      map[string][]Cell `json:"-"`
	Leases     []LeaseChange     `json:"-"` // with Plan.KeepLeases
	// Features are those of the plan, or those that the seed has drawn for it.
	Features []string `json:"features,omitempty"`
	// Known are the broken promises whose cause the guarantees name as a known finding. They are not in Violations.
	Known []Violation `json:"known,omitempty"`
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

// KeyReport is what a run found for one key.
type KeyReport struct {
	Key      quota.Key    `json:"key"`
	Offered  quota.Tokens `json:"offered_micro"`
	Admitted quota.Tokens `json:"admitted_micro"`
	Denied   quota.Tokens `json:"denied_micro"`
	Ideal    quota.Tokens `json:"ideal_micro"`
	// WrongDenials is the part of Denied that one central limiter would have admitted, see
	// check.Reference.
	WrongDenials quota.Tokens `json:"wrong_denials_micro"`
	// GivenBack is the part of Admitted that was refunded. Uncharged is the part of Offered that
	// was settled and could not be charged.
	GivenBack quota.Tokens `json:"given_back_micro,omitempty"`
	Uncharged quota.Tokens `json:"uncharged_micro,omitempty"`
	// Overshoot is the worst of all windows, 0 if the Bound was kept.
	Overshoot quota.Tokens `json:"overshoot_micro"`
	// Regions is what each region admitted. Limit is the limit of the key.
	Regions map[string]quota.Tokens `json:"regions_micro"`
	Limit   quota.Limit             `json:"-"`
	// MaxDebt is how far below zero a region's bucket may be.
	MaxDebt quota.Tokens `json:"-"`
	// Budget says that the coordinators count the limit, so that the regions have no leases of it.
	Budget bool `json:"budget,omitempty"`
	// Windows is what was admitted in each fixed window, in their order. The other figures are sums
	// over the windows.
	Windows []quota.Tokens `json:"windows_micro,omitempty"`
}

// Utilization returns Admitted as a part of what one central bucket would have admitted of the same
// requests, 1 if that is nothing.
func (k KeyReport) Utilization() float64 {
	if k.Ideal == 0 {
		return 1
	}
	return float64(k.Admitted) / float64(k.Ideal)
}

// Broken reports whether any promise was broken.
func (r Report) Broken() bool { return len(r.Violations) > 0 }

// SinceStart returns the report with the times of its violations counted from the start of the plan's load, as traces
// show them.
func (r Report) SinceStart(p *Plan) Report {
	shift := func(v Violation) Violation {
		v.At -= p.Start
		return v
	}
	r.Violations = each(r.Violations, shift)
	r.Known = each(r.Known, shift)
	return r
}

// Violation is a promise that was broken. Promise is an invariant of package
// ledger (I1 … I8), or Bound, Worst, Lease, Tokens, Debt, Edit, Rollout, Bystander, Anew,
// Denials, Liveness, Booked, Paid,
// Innocent, Time or Exact, see Run.
type Violation struct {
	Promise string       `json:"promise"`
	At      quota.Micros `json:"at_us"`
	What    string       `json:"what"`
	// Key is the key or the customer that it concerns, if there is one.
	Key quota.Key `json:"key,omitempty"`
}

// LeaseChange is a lease that a region has applied.
type LeaseChange struct {
	At     quota.Micros
	Region string
	Key    quota.Key
	Lease  quota.Capacity
}

// Cell is one second of one region.
type Cell struct {
	Offered, Admitted quota.Tokens
	// Lease is the rate of the first key that the ledger reserved for the region when the second
	// began.
	Lease quota.Rate
}
