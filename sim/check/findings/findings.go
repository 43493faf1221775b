// Package findings has what the checkers of a simulation run find. Package sim collects that in a Report.
package findings

import "github.com/quorate/quorate/coordinator/quota"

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

// Violation is a promise that was broken. Promise is an invariant of package
// ledger (I1 … I8), or Bound, Worst, Lease, Tokens, Debt, Edit, Rollout, Bystander, Anew,
// Denials, Liveness, Booked, Paid,
// Innocent, Time or Exact, see sim.Run.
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
