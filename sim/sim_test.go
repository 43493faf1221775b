package sim

import (
	"context"
	"flag"
	"maps"
	"reflect"
	"testing"

	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

var (
	seeds = flag.Int("seeds", defaultSeeds, "number of random runs")
	first = flag.Uint64("seed", 1, "the first seed")
)

// Random worlds break no promise: some here, thousands in `make long`. A seed that does is replayed, and
// told event by event, with `quorate-sim replay SEED`.
func TestSwarmKeepsEveryPromise(t *testing.T) {
	n := *seeds
	if testing.Short() {
		n = min(n, 19) // every twentieth world lasts hours
	}
	s, err := RunSweep(context.Background(), SweepOptions{First: *first, Seeds: n})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range s.Failed {
		for _, v := range r.Violations {
			t.Errorf("seed %d: %s is broken at %v: %s", r.Seed, v.Promise, v.At.Duration(), v.What)
		}
	}
	t.Logf("%d runs, %.1f simulated hours, worst overshoot %v tokens, over the Bound %v", s.Seeds, s.SimHours, s.WorstOvershoot, s.WorstOverBound)
	if n >= 2000 && len(s.Unreached) > 0 {
		t.Errorf("no run reached: %q", s.Unreached)
	}
}

func TestASeedReplaysARunEventByEvent(t *testing.T) {
	for seed := uint64(1); seed < 13; seed++ {
		a, err := Run(Draw(seed), seed)
		if err != nil {
			t.Fatal(err)
		}
		b, err := Run(Draw(seed), seed)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(a, b) {
			t.Errorf("seed %d: have two reports, %d and %d events, hashes %s and %s", seed, a.Events, b.Events, a.Hash, b.Hash)
		}
	}
}

func TestPlansThatMakeNoSenseAreRefused(t *testing.T) {
	for reason, change := range map[string]func(p *plan.Plan){
		"no regions":                func(p *plan.Plan) { p.Regions = nil },
		"two regions of one name":   func(p *plan.Plan) { p.Regions[1].Name = p.Regions[0].Name },
		"a region without agents":   func(p *plan.Plan) { p.Regions[0].Agents = 0 },
		"load of an unknown region": func(p *plan.Plan) { p.Load[0].Region = "mars" },
		"load of an unknown key":    func(p *plan.Plan) { p.Load[0].Key = 9 },
		"an event elsewhere":        func(p *plan.Plan) { p.Events = []plan.Event{{Kind: plan.Cut, Region: "mars"}} },
		"a key that no rule limits": func(p *plan.Plan) { p.Keys[0].Domain = "other" },
		"rules that do not parse":   func(p *plan.Plan) { p.Rules[0].Text = "domain: [" },
		"regrets":                   func(p *plan.Plan) { p.Load[0].Afterwards = "regret" },
		"no time":                   func(p *plan.Plan) { p.Duration = 0 },
	} {
		p := shortPlan()
		p.Load = []plan.Load{{Region: "ap", Curve: workload.Steady(1)}}
		change(&p)
		if _, err := Run(p, 1); err == nil {
			t.Errorf("%s: accepted", reason)
		}
	}
}

// with returns the generator for the worlds that have some features, or have them not.
func with(fixed draw.Switches) func(seed uint64) plan.Plan {
	return func(seed uint64) plan.Plan { return draw.Plan(seed, fixed) }
}

func TestSweepsAddUp(t *testing.T) {
	sweep := func(first uint64, seeds int) Sweep {
		s, err := RunSweep(t.Context(), SweepOptions{First: first, Seeds: seeds})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	sum, whole := sweep(1, 2), sweep(1, 4)
	sum.Add(sweep(3, 2))
	if !maps.Equal(sum.Drawn, whole.Drawn) || !maps.Equal(sum.Tolerated, whole.Tolerated) {
		t.Errorf("have %v and %v, want %v and %v", sum.Drawn, sum.Tolerated, whole.Drawn, whole.Tolerated)
	}
	if sum.KeySeconds != whole.KeySeconds || sum.KeySeconds < 4*2*48 || len(sum.Drawn) != len(draw.Names()) {
		t.Errorf("have %d key-seconds and %d features, want %d and all", sum.KeySeconds, len(sum.Drawn), whole.KeySeconds)
	}
}
