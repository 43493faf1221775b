package draw

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/fault"
)

// Calm worlds have no faults, so that nearly every denial below a limit is a bug.
var Calm = add(Feature{
	Name: "no faults", Not: all(Long),
	When: func(w *World) bool { return w.source("has no faults").IntN(oneInCalm(w)) == 0 },
})

// oneInCalm makes fault-free runs more likely with many regions, where rollouts take longest.
func oneInCalm(w *World) int {
	if w.Has(ManyRegions) {
		return 3
	}
	return 7
}

// SoundStores disables the faults that can lose a charge, so every request must be invoiced.
var SoundStores = add(Feature{
	Name: "no faults that lose charges", OneIn: 2, Needs: all(Company), Not: all(Calm, Long),
})

func (w *World) drawFaults(r *rand.Rand) {
	switch {
	case w.Has(Long):
		w.Faults = fault.DrawSparse(r)
	case w.Has(Calm):
		w.Faults = fault.Draw(r).Calm()
	case w.Has(OnlyStoresFail):
		w.Faults = keepStoreFaults(fault.Draw(r))
	default:
		w.Faults = fault.Draw(r)
	}
	if r.IntN(3) == 0 { // on a slow network few rounds complete, which leaves the books untested
		w.Faults.Network.Jitter = min(w.Faults.Network.Jitter, 80*quota.Second/1000)
		w.Faults.Network.Loss /= 8
	}
	if w.Has(SoundStores) {
		w.Faults.Resets = 0
		w.Faults.Kills = 0
	}
}

// faultFeature exposes a fault from package fault as a feature, so that sweep reports list it.
func faultFeature(name string, in func(f *fault.Plan) bool) *Feature {
	return add(Feature{Name: name, When: func(w *World) bool { return in(&w.Faults) }})
}

// The faults that package fault draws.
var (
	Outages = faultFeature("store outages", func(f *fault.Plan) bool { return f.Outages > 0 })

	_ = faultFeature("lost messages", func(f *fault.Plan) bool { return f.Network.Loss > 0 })
	_ = faultFeature("repeated messages", func(f *fault.Plan) bool { return f.Network.Duplicate > 0 })
	_ = faultFeature("late messages", func(f *fault.Plan) bool { return f.Network.Late > 0 })
	_ = faultFeature("lost proposals", func(f *fault.Plan) bool { return f.Log.Lost+f.Log.Unknown > 0 })
	_ = faultFeature("drifting clocks", func(f *fault.Plan) bool { return f.DriftPPM > 0 })
	_ = faultFeature("elections", func(f *fault.Plan) bool { return f.Elections > 0 })
	_ = faultFeature("deposed leaders that go on", func(f *fault.Plan) bool { return f.Elections > 0 && f.Loyal > 0 })
	_ = faultFeature("partitions", func(f *fault.Plan) bool { return f.Partitions > 0 })
	_ = faultFeature("stores that lose data", func(f *fault.Plan) bool { return f.Resets > 0 })
	_ = faultFeature("lost replies of stores", func(f *fault.Plan) bool { return f.LostReplies > 0 })
	_ = faultFeature("killed agents", func(f *fault.Plan) bool { return f.Kills > 0 })
	_ = faultFeature("clocks that are set", func(f *fault.Plan) bool { return f.Steps > 0 })
	_ = faultFeature("planners that talk nonsense", func(f *fault.Plan) bool { return f.Nonsense > 0 })
)

// Other faults.
var (
	// FrozenClocks breaks the assumption that clocks run.
	FrozenClocks = add(Feature{
		Name: "frozen clocks", OneIn: 3, Needs: all(Outages), Not: all(OnlyStoresFail),
		Plan: func(w *World, _ *rand.Rand) { w.Faults.Frozen = 0.5 },
	})
	// SlowStores adds latency to store calls, so they can overlap and time out.
	SlowStores   = add(Feature{Name: "slow stores", OneIn: 3, Not: all(Calm)})
	StorePauses  = add(Feature{Name: "stores that pause", OneIn: 2, Needs: all(SlowStores)})
	PlannedStops = add(Feature{Name: "agents that stop as planned", OneIn: 4, Not: all(Calm, OnlyStoresFail)})

	_ = add(Feature{
		Name: "two agents without their store, by the default policy", Needs: all(Outages, TwoAgents, DefaultPolicy),
	})
)
