package draw

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/fault"
)

// Calm worlds have no faults, so that nearly every denial below a limit is a bug.
var Calm = add(Feature{
	Name: "no faults", Not: all(Long),
	When: func(w *World) bool { return w.source("has no faults").IntN(oneInCalm(w)) == 0 },
})

// oneInCalm makes calm worlds more frequent among those with many regions, where edits have the most to wait for.
func oneInCalm(w *World) int {
	if w.Has(ManyRegions) {
		return 3
	}
	return 7
}

// SoundStores worlds have no fault that can lose a charge, so that each request must be on an invoice.
var SoundStores = add(Feature{
	Name: "no faults that lose charges", OneIn: 2, Needs: all(Company), Not: all(Calm, Long),
})

func (w *World) drawFaults(r *rand.Rand) {
	switch {
	case w.Has(Long):
		w.Faults = fault.DrawSparse(r)
	case w.Has(Calm):
		w.Faults = fault.Draw(r).Calm()
	default:
		w.Faults = fault.Draw(r)
	}
	if r.IntN(3) == 0 { // in a slow network few rounds end, and little happens to the books
		w.Faults.Network.Jitter = min(w.Faults.Network.Jitter, 80*quota.Second/1000)
		w.Faults.Network.Loss /= 8
	}
	if w.Has(SoundStores) {
		w.Faults.Resets = 0
		w.Faults.Kills = 0
	}
}

// named gives a fault of package fault its line in the report of a sweep.
func named(name string, in func(f *fault.Plan) bool) *Feature {
	return add(Feature{Name: name, When: func(w *World) bool { return in(&w.Faults) }})
}

// The faults that package fault draws.
var (
	Outages = named("store outages", func(f *fault.Plan) bool { return f.Outages > 0 })

	_ = named("lost messages", func(f *fault.Plan) bool { return f.Network.Loss > 0 })
	_ = named("repeated messages", func(f *fault.Plan) bool { return f.Network.Duplicate > 0 })
	_ = named("late messages", func(f *fault.Plan) bool { return f.Network.Late > 0 })
	_ = named("lost proposals", func(f *fault.Plan) bool { return f.Log.Lost+f.Log.Unknown > 0 })
	_ = named("drifting clocks", func(f *fault.Plan) bool { return f.DriftPPM > 0 })
	_ = named("elections", func(f *fault.Plan) bool { return f.Elections > 0 })
	_ = named("deposed leaders that go on", func(f *fault.Plan) bool { return f.Elections > 0 && f.Loyal > 0 })
	_ = named("partitions", func(f *fault.Plan) bool { return f.Partitions > 0 })
	_ = named("stores that lose data", func(f *fault.Plan) bool { return f.Resets > 0 })
	_ = named("lost replies of stores", func(f *fault.Plan) bool { return f.LostReplies > 0 })
	_ = named("killed agents", func(f *fault.Plan) bool { return f.Kills > 0 })
	_ = named("clocks that are set", func(f *fault.Plan) bool { return f.Steps > 0 })
	_ = named("planners that talk nonsense", func(f *fault.Plan) bool { return f.Nonsense > 0 })
)

// Other faults.
var (
	// FrozenClocks breaks the assumption that clocks run.
	FrozenClocks = add(Feature{
		Name: "frozen clocks", OneIn: 3, Needs: all(Outages),
		Plan: func(w *World, _ *rand.Rand) { w.Faults.Frozen = 0.5 },
	})
	// SlowStores lets calls of a store take time, overlap, and be answered late.
	SlowStores   = add(Feature{Name: "slow stores", OneIn: 3, Not: all(Calm)})
	StorePauses  = add(Feature{Name: "stores that pause", OneIn: 2, Needs: all(SlowStores)})
	PlannedStops = add(Feature{Name: "agents that stop as planned", OneIn: 4, Not: all(Calm)})

	_ = add(Feature{
		Name: "two agents without their store, by the default policy", Needs: all(Outages, TwoAgents, DefaultPolicy),
	})
)
