package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/fault"
	"github.com/quorate/quorate/sim/workload"
)

// Plan describes a run. The same plan and seed give the same run.
type Plan struct {
	Name    string
	Regions []Region
	// Rules are the documents the cluster begins with.
	Rules []quota.Source
	// Lower, if set, takes their place until the first edit. The auditor knows only Rules.
	Lower []quota.Source
	// Edited are documents by which an edit may replace the rules. Their limits are not higher.
	Edited [][]quota.Source
	// Keys are the identities in requests. All are audited.
	Keys []Key
	// Load begins at Start, and the times of its curves count from then. After a few seconds the
	// cluster has a leader and the regions have their rules.
	Load  []Load
	Start quota.Micros
	// Faults happen until Heal. Then they end, and Final replaces Load. If Heal is 0, this never
	// happens.
	Faults fault.Plan
	Heal   quota.Micros
	Final  []Load
	// Events happen at fixed times.
	Events   []Event
	Duration quota.Micros
	// Prefetch lets agents prefetch tokens and remember denials.
	Prefetch bool
	// Deadline is how long callers wait for an answer; 0 for as long as it takes.
	Deadline quota.Micros
	// WrongDenials is how many tokens may be wrongly denied over all keys, nil for any number.
	WrongDenials *quota.Tokens
	// Served is from when on all customers ask for half of their limits, 0 for never: see checkServed.
	Served quota.Micros
	// KeepLeases adds every change of a lease to the report.
	KeepLeases bool
	Timing     quota.Timing // zero for quota.DefaultTiming()
	// ClusterVersion is zero for that of a new cluster. Before quota.BudgetVersion, leases serve the limits of a day or more, too.
	ClusterVersion quota.ClusterVersion
	// Explore lets the seed draw requests for the keys, which must be budgets, and the faults that only budgets have. After Heal the run
	// goes on until each customer has spent their last token.
	Explore bool
	// Company lets the seed draw the customers of a company, and what it sells them, in place of Rules and Load.
	Company bool
}

// Region is one region of a plan.
type Region struct {
	Name   string
	Weight int64
	Agents int
}

// Key is one identity in requests.
type Key struct {
	Domain  string
	Entries []rules.Entry
	// Override is the limit that its requests bring, zero for none.
	Override rules.Override
}

// Load is the demand in one region for one key, or for several keys of different popularity.
type Load struct {
	Region string
	Key    int // its number in Plan.Keys
	// Keys, if more than 1, is the number of keys, beginning with Key. The popularity of the k-th
	// is proportional to 1/k (Zipf's law).
	Keys  int
	Curve workload.Curve
	// Cost of each request, in whole tokens: from Cost to MostCost, or always Cost.
	Cost, MostCost uint32
	// Afterwards says what happens later to each admitted request, "" for nothing.
	Afterwards Afterwards
	// InARow, if more than 1, makes each arrival of Curve a caller who sends so many requests. The caller waits for
	// each answer, and then for Pause.
	InARow int
	Pause  quota.Micros
}

// Afterwards says what happens to a request some time after it was admitted, in the region that
// admitted it.
type Afterwards string

// The values of Afterwards.
const (
	Refund Afterwards = "refund" // a random part of its cost is given back
	Settle Afterwards = "settle" // its cost was an estimate: the real one is from 0 to twice as much
)

// Kind is a kind of event.
type Kind string

// The kinds of events.
const (
	Elect  Kind = "elect"  // depose the leader
	Cut    Kind = "cut"    // cut Region off
	Mend   Kind = "mend"   // end the cut
	Reset  Kind = "reset"  // restart the store of Region, empty
	Outage Kind = "outage" // the store of Region does not answer
	Back   Kind = "back"   // it answers again
	Kill   Kind = "kill"   // end an agent of Region; it starts again
	Edit   Kind = "edit"   // change the rules or a weight at random
	Join   Kind = "join"   // register Region, which does not exist before
	Raise  Kind = "raise"  // double the limit of the first key
	Expire Kind = "expire" // take that back
)

// Event is something that happens at a fixed time.
type Event struct {
	At     quota.Micros
	Kind   Kind
	Region string
}

// validate returns an error for a plan that makes no sense.
func (p *Plan) validate() error {
	known := map[string]bool{}
	for _, r := range p.Regions {
		if r.Name == "" || known[r.Name] || r.Agents < 1 || r.Weight < 0 {
			return fmt.Errorf("region %q: needs a name of its own, at least one agent and no negative weight", r.Name)
		}
		known[r.Name] = true
	}
	if len(p.Regions) == 0 || len(p.Keys) == 0 || p.Duration <= 0 {
		return fmt.Errorf("a plan needs regions, keys and a duration")
	}
	if p.ClusterVersion > quota.NewestVersion {
		return fmt.Errorf("cluster version %d is unknown: the newest is %d", p.ClusterVersion, quota.NewestVersion)
	}
	for _, l := range append(p.Load[:len(p.Load):len(p.Load)], p.Final...) {
		if !known[l.Region] {
			return fmt.Errorf("load: region %q is unknown", l.Region)
		}
		if l.Key < 0 || l.Key+max(l.Keys, 1) > len(p.Keys) {
			return fmt.Errorf("load: there is no key %d", l.Key)
		}
		if a := l.Afterwards; a != "" && a != Refund && a != Settle {
			return fmt.Errorf("load of region %s: nothing can be done afterwards that is called %q", l.Region, a)
		}
		if l.InARow < 0 || l.Pause < 0 {
			return fmt.Errorf("load of region %s: neither the requests in a row nor the pause between them can be negative", l.Region)
		}
		if err := l.Curve.Validate(); err != nil {
			return fmt.Errorf("load of region %s: %w", l.Region, err)
		}
	}
	for _, e := range p.Events {
		if e.Region != "" && !known[e.Region] {
			return fmt.Errorf("event %s at %v: region %q is unknown", e.Kind, time.Duration(e.At)*time.Microsecond, e.Region)
		}
	}
	return nil
}

// shares returns the share table.
func (p *Plan) shares() (s quota.Shares) {
	for _, r := range p.Regions {
		s = append(s, quota.Share{Region: r.Name, Weight: r.Weight})
	}
	return s
}

// initialShares returns the shares of the regions that exist from the beginning.
func (p *Plan) initialShares() quota.Shares {
	return slices.DeleteFunc(p.shares(), func(s quota.Share) bool {
		return slices.ContainsFunc(p.Events, func(e Event) bool { return e.Kind == Join && e.Region == s.Region })
	})
}
