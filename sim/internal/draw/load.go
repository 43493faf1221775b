package draw

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

// rateKeys is the number of rate-limited keys. They come first in a plan.
const rateKeys = 2

func key(name, value string) plan.Key {
	return plan.Key{Domain: Domain, Entries: []rules.Entry{{Key: name, Value: value}}}
}

// drawLoad generates the rate-limited keys, and their load before healing.
func (w *World) drawLoad(r *rand.Rand) {
	w.Keys = []plan.Key{key(rateKey, "ann"), key(rateKey, "bob")}
	if w.Has(Overrides) {
		w.override(w.source("override"))
	}
	if w.Has(NewUsers) || w.Has(Calm) && w.Has(HalfLoad) {
		return
	}
	quiet := OneOf[time.Duration](r, 1, 5, 15) * time.Second
	storm := OneOf[time.Duration](r, 1, 4) * time.Second / 2
	curve := storms(2, quiet, 50, storm)
	costs := []uint32{1, 3, 15}
	switch {
	case w.Has(Long):
		curve = rareStorms(r)
		costs = []uint32{1, 3}
	case w.isBusy():
		curve = storms(2, quiet, 300, storm)
		costs = []uint32{1, 1, 2}
	}
	w.Load = w.everywhere(r, func(l *plan.Load) {
		l.Curve = curve
		l.MostCost = OneOf(r, costs...)
	})
}

// storms returns short spikes between quiet periods. Overshoot shows only if every bucket has had time to fill, and all
// regions then drain them at once.
func storms(baseRate float64, quiet time.Duration, peakRate float64, storm time.Duration) workload.Curve {
	return workload.Curve{
		Points: []workload.Point{
			{PerSecond: baseRate}, {At: quiet, PerSecond: baseRate},
			{At: quiet, PerSecond: peakRate}, {At: quiet + storm, PerSecond: peakRate},
		},
		Period: quiet + storm,
	}
}

// everywhere returns a load for each pair of region and rate-limited key, except for idle pairs.
func (w *World) everywhere(r *rand.Rand, shape func(l *plan.Load)) (loads []plan.Load) {
	for _, region := range w.Regions {
		for k := range rateKeys {
			l := plan.Load{Region: region.Name, Key: k, Cost: 1}
			shape(&l)
			if !w.Has(IdleRegions) || r.IntN(2) == 0 {
				loads = append(loads, l)
			}
		}
	}
	return loads
}

// override adds a limit override to requests for the second key, which may or may not match a rule. Per-second limits
// leave each region several tokens of burst. With fewer, regions take turns, and shares do not even out in 30 seconds.
func (w *World) override(r *rand.Rand) {
	k := &w.Keys[1]
	limit := OneOf(r, "40/second", "60/second", "100/second", "5/minute", "30/minute", "20/hour")
	if r.IntN(2) == 0 || w.Has(DailyRates) {
		*k = key("guest", "bob")
	}
	k.Override, _ = rules.ParseOverride(limit)
}

// How callers behave.
var (
	// IdleRegions have no requests for some keys, so that their shares sleep.
	IdleRegions = add(Feature{Name: "idle regions", OneIn: 3})
	Overrides   = add(Feature{Name: "overrides", OneIn: 5, Not: all(NewUsers)})
	Prefetching = add(Feature{
		Name: "prefetching", OneIn: 5,
		Plan: func(w *World, _ *rand.Rand) { w.Prefetch = true },
	})
	// Callers who cannot wait for a lease are a known cause of wrong denials, which HalfLoad and NewUsers count.
	_ = add(Feature{
		Name: "callers with deadlines", OneIn: 6, Not: all(HalfLoad, NewUsers),
		Plan: func(w *World, r *rand.Rand) { w.Deadline = OneOf(r, quota.Second/50, quota.Second/5) },
	})
	// A closed-loop caller sends nothing while a request waits for a lease, so no later request can mask a late or
	// misread report.
	_ = add(Feature{Name: "callers who send in a row", OneIn: 10, Plan: sendInRows})

	_ = add(afterwards("refunds of rates", plan.Refund))
	_ = add(afterwards("settlements of rates", plan.Settle, OnlyStoresFail))
)

// sendInRows groups the requests before healing into sequential runs, keeping their total.
func sendInRows(w *World, r *rand.Rand) {
	for i := range w.Load {
		l := &w.Load[i]
		l.InARow = 2 + r.IntN(19)
		l.Pause = drawPause(r)
		l.Curve.Points = slices.Clone(l.Curve.Points)
		for j := range l.Curve.Points {
			l.Curve.Points[j].PerSecond /= float64(l.InARow)
		}
	}
}

// drawPause picks a caller's think time, from far below to just above the interval between urgent reports.
func drawPause(r *rand.Rand) quota.Micros { return 50 << r.IntN(8) }

// afterwards refunds or settles the requests for one key.
func afterwards(name string, what plan.Afterwards, not ...*Feature) Feature {
	return Feature{
		Name: name, OneIn: 8, Not: append(not, NewUsers),
		When: func(w *World) bool { return !w.Has(Calm) || !w.Has(HalfLoad) },
		Plan: func(w *World, r *rand.Rand) {
			k := r.IntN(rateKeys)
			most := OneOf[uint32](r, 1, 10, 40)
			for i := range w.Load {
				if l := &w.Load[i]; l.Key == k {
					l.Afterwards = what
					l.MostCost = max(l.MostCost, most)
				}
			}
		},
	}
}

// WaitingCallers adds workers in every region that send blocking requests in a loop. The key Partner is reserved for
// them, because non-blocking requests bypass the queue.
var WaitingCallers = add(Feature{
	Name: "waiting callers", OneIn: 6,
	Plan: func(w *World, _ *rand.Rand) {
		w.Keys = append(w.Keys, key(rateKey, Partner))
		w.healFor(2 * minute)
	},
})

// Partner is the value of the key for which callers wait.
const Partner = "partner"
