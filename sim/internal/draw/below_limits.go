package draw

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

// During traffic spikes, demand exceeds the limits, so few denials can be wrong. These loads stay below the limits to
// expose false denials.
var (
	// NewUsers each spend a small limit once, in sequential requests. Latency is low, so none may be denied.
	NewUsers = add(Feature{
		Name: "new users", OneIn: 2, Needs: all(Calm), Not: all(RoutineEdits),
		Rate: func(rate *Rate, r *rand.Rand) {
			rate.Unit = OneOf(r, "second", "second", "minute")
			rate.Requests = 2 + r.IntN(19)
			rate.Burst = rate.Requests
			rate.Standing = byDefault
		},
		Plan: addNewUsers,
	})
	// HalfLoad requests half of each limit: from the start in a fault-free run, and otherwise after healing.
	HalfLoad = add(Feature{
		Name: "customers at half of their limits", Not: all(NewUsers, Long, RoutineEdits),
		When: func(w *World) bool { return w.Has(Calm) || w.source("half").IntN(16) == 0 },
		Rate: func(rate *Rate, _ *rand.Rand) {
			if rate.Algorithm == slidingWindow { // no other region can use the standing share of a sliding window
				rate.Standing = byDefault
			}
		},
		Plan: addHalfLoad,
	})
	// FairShares adds steady demand after healing, of which each region must get its fair share.
	FairShares = add(Feature{
		Name: "steady demand after the healing", OneIn: 3, Not: all(Calm, HalfLoad), Plan: addSteadyDemand,
	})
)

func addNewUsers(w *World, r *rand.Rand) {
	const users, apart = 20, 2 * time.Second
	w.Prefetch = true
	w.WrongDenials = new(quota.Tokens)
	w.Faults.Network.Delay = 20 << r.IntN(9)
	w.Faults.Log.Commit = 20 << r.IntN(9)
	for i := range users {
		w.Load = append(w.Load, plan.Load{
			Region: OneOf(r, w.Regions...).Name, Key: len(w.Keys), Cost: 1,
			Curve:  workload.Burst(1, time.Duration(i)*apart, apart),
			InARow: max(2, w.First.Rate.Requests-r.IntN(3)), Pause: drawPause(r),
		})
		w.Keys = append(w.Keys, key(rateKey, fmt.Sprint("u", i)))
	}
}

// limitOf returns the limit of key k in tokens per second.
func (w *World) limitOf(k int) float64 {
	key := w.Keys[k]
	if key.Override.IsZero() {
		return w.First.Rate.perSecond()
	}
	set, _ := rules.Parse(w.Rules) // the run reports the error
	_, limit, _ := set.Overridden(key.Domain, key.Entries, key.Override)
	return limit.Rate.PerSecond()
}

func addHalfLoad(w *World, r *rand.Rand) {
	var loads []plan.Load
	for k := range rateKeys {
		some := r.Perm(len(w.Regions))[:1+r.IntN(len(w.Regions))]
		curve := workload.Steady(w.limitOf(k) / 2 / float64(len(some)))
		for _, i := range some {
			loads = append(loads, plan.Load{Region: w.Regions[i].Name, Key: k, Cost: 1, Curve: curve})
		}
	}
	if w.Has(Calm) {
		w.Load = loads
		w.Served = w.Start
		return
	}
	grace := minute // until sleeping shares have woken
	switch {
	case !w.Has(FixedWindows):
	case w.changesShares():
		grace = 5 * minute // the ledger remembers the old shares: see beginsAfter there
	case w.Faults.Resets > 0:
		grace += lease.Skew // a window that begins so soon after a loss of data lacks that region's share
	}
	w.healFor(grace + minute)
	w.Final = loads
	w.Served = w.Heal + grace
}

func (w *World) changesShares() bool {
	return w.Has(Edits) || w.Has(Raise) || w.Has(RemovedRegions) || w.Has(Restores) || w.Has(JoiningRegion)
}

func addSteadyDemand(w *World, r *rand.Rand) {
	lasts := minute
	most := 2.0
	if period := w.First.Rate.period(); w.Has(Long) && period >= minute {
		lasts = min(30*period, 3*hour)
		most = 0.6 // few customers exceed a slow limit, so that denials are wrong
	}
	w.healFor(lasts)
	w.Final = w.everywhere(r, func(l *plan.Load) {
		l.Curve = workload.Steady(w.First.Rate.perSecond() * r.Float64() * most)
	})
}
