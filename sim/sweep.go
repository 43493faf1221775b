package sim

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/world"
)

// Sweep is what many runs found together.
type Sweep struct {
	Seeds int `json:"seeds"`
	// LongWorlds are the seeds with a world of many hours, see LongEvery.
	LongWorlds int     `json:"long_worlds"`
	SimHours   float64 `json:"sim_hours"`
	Violations int     `json:"violations"` // runs that broke a promise
	// WorstOvershoot is the largest that no tolerance excuses, known findings included. WorstOverBound leaves out the
	// runs with these, and must be 0.
	WorstOvershoot float64 `json:"worst_overshoot_tokens"`
	WorstOverBound float64 `json:"worst_overshoot_over_bound"`
	// Faults and Sometimes count what happened in all runs: injected faults, and everything else.
	Faults    Counts `json:"faults_fired"`
	Sometimes Counts `json:"sometimes"`
	// Unreached are the known states that no run has reached.
	Unreached []string `json:"unreached"`
	// Drawn says how many worlds have had each feature and fault. It has those that none has had, too.
	Drawn Counts `json:"drawn,omitempty"`
	// KeySeconds and Tolerated are the sums of those in the reports. ToleratedIn says in how many worlds each tolerance
	// has applied.
	KeySeconds  int    `json:"key_seconds,omitempty"`
	Tolerated   Counts `json:"tolerated_key_seconds,omitempty"`
	ToleratedIn Counts `json:"tolerated_in_worlds,omitempty"`
	// Known has the seeds that have met each known finding, in ascending order.
	Known map[string][]uint64 `json:"known_findings,omitempty"`
	// Failed are the reports of the first runs that broke a promise, by seed. Their times are as in
	// Report.SinceStart.
	Failed []Report `json:"failed,omitempty"`
	// FailedSeeds are those of all such runs, in ascending order.
	FailedSeeds []uint64 `json:"failed_seeds,omitempty"`
	// SeenOvershoot is what callers have got of strict rate limits beyond one central counter with the key's highest
	// limit, with every documented exception included. Its keys name the settings, and whether Redis had faults.
	SeenOvershoot map[string]Overshoots `json:"seen_overshoot,omitempty"`
}

// Overshoots sums up the runs that have one kind of key.
type Overshoots struct {
	Runs     int `json:"runs"`
	Overshot int `json:"runs_with_overshoot"`
	// WorstBursts is the largest overshoot, divided by its limit's burst. WorstSeed is the first run that had it.
	WorstBursts float64 `json:"worst_bursts"`
	WorstSeed   uint64  `json:"worst_seed,omitempty"`
}

func (s *Sweep) addOvershoots(kind string, more Overshoots) {
	if s.SeenOvershoot == nil {
		s.SeenOvershoot = map[string]Overshoots{}
	}
	sum := s.SeenOvershoot[kind]
	sum.Runs += more.Runs
	sum.Overshot += more.Overshot
	isEarlier := more.WorstBursts == sum.WorstBursts && more.WorstSeed < sum.WorstSeed
	if more.WorstBursts > sum.WorstBursts || isEarlier {
		sum.WorstBursts = more.WorstBursts
		sum.WorstSeed = more.WorstSeed
	}
	s.SeenOvershoot[kind] = sum
}

func overshootsOf(seed uint64, bursts float64) Overshoots {
	if bursts == 0 {
		return Overshoots{Runs: 1}
	}
	return Overshoots{Runs: 1, Overshot: 1, WorstBursts: bursts, WorstSeed: seed}
}

// SweepOptions bound a sweep.
type SweepOptions struct {
	First uint64 // the first seed
	Seeds int
	// StopAtFirst ends the sweep with the first broken promise.
	StopAtFirst bool
	// Plan makes the plan of a seed. Default Draw.
	Plan func(seed uint64) plan.Plan
	// Progress is called after each run with the runs and virtual hours that are
	// done. It may be nil.
	Progress func(runs int, hours float64)
}

// maxFailed bounds the reports that a sweep keeps.
const maxFailed = 10

// RunSweep runs a plan for each of many seeds, on all cores, until all are done or
// ctx ends.
func RunSweep(ctx context.Context, o SweepOptions) (Sweep, error) {
	if o.Plan == nil {
		o.Plan = Draw
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	seeds := make(chan uint64)
	go func() {
		defer close(seeds)
		for i := range uint64(o.Seeds) {
			select {
			case seeds <- o.First + i:
			case <-ctx.Done():
				return
			}
		}
	}()
	var mu sync.Mutex
	var failure error
	total := newSweep()
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := range seeds {
				p := o.Plan(seed)
				r, err := Run(p, seed)
				mu.Lock()
				if err != nil {
					failure = err
					stop()
				} else if total.add(r.SinceStart(&p)) && o.StopAtFirst {
					stop()
				}
				if o.Progress != nil {
					o.Progress(total.Seeds, total.SimHours)
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	for what := range states {
		if total.Faults[what]+total.Sometimes[what] == 0 {
			total.Unreached = append(total.Unreached, what)
		}
	}
	total.sort()
	return total, failure
}

func newSweep() Sweep {
	s := Sweep{Faults: Counts{}, Sometimes: Counts{}, Drawn: Counts{}, Tolerated: Counts{}, ToleratedIn: Counts{}}
	for _, name := range draw.Names() {
		s.Drawn[name] = 0
	}
	for _, t := range tolerance.All() {
		s.Tolerated[t.Name] = 0
	}
	return s
}

// add adds other counts, to a map that it makes if need be.
func (c *Counts) add(other Counts) {
	for what, n := range other {
		if *c == nil {
			*c = Counts{}
		}
		(*c)[what] += n
	}
}

func (s *Sweep) addKnown(finding string, seeds ...uint64) {
	if s.Known == nil {
		s.Known = map[string][]uint64{}
	}
	s.Known[finding] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Known[finding], seeds))))
}

// BrokenTotals describes each total of the sweep that exceeds its bound, although no single run needs to have failed.
func (s *Sweep) BrokenTotals() (broken []string) {
	for _, afterFaults := range []bool{false, true} {
		offered, wrong := world.ServedCounts(afterFaults)
		most := tolerance.MostDeniedInSweep(s.Sometimes[offered])
		if s.Sometimes[wrong] > most {
			broken = append(broken,
				fmt.Sprintf("%d %s, where %d of %d may be", s.Sometimes[wrong], wrong, most, s.Sometimes[offered]))
		}
	}
	return broken
}

// Clone returns a copy that shares nothing with s that Add changes.
func (s Sweep) Clone() Sweep {
	s.Faults, s.Sometimes = maps.Clone(s.Faults), maps.Clone(s.Sometimes)
	s.Unreached, s.Failed = slices.Clone(s.Unreached), slices.Clone(s.Failed)
	s.Drawn = maps.Clone(s.Drawn)
	s.Tolerated = maps.Clone(s.Tolerated)
	s.ToleratedIn = maps.Clone(s.ToleratedIn)
	s.Known = maps.Clone(s.Known)
	s.SeenOvershoot = maps.Clone(s.SeenOvershoot)
	return s
}

// Add adds what another sweep, of other seeds, has found.
func (s *Sweep) Add(o Sweep) {
	s.Seeds += o.Seeds
	s.LongWorlds += o.LongWorlds
	s.SimHours += o.SimHours
	s.Violations += o.Violations
	s.WorstOvershoot = max(s.WorstOvershoot, o.WorstOvershoot)
	s.WorstOverBound = max(s.WorstOverBound, o.WorstOverBound)
	s.Faults.add(o.Faults)
	s.Sometimes.add(o.Sometimes)
	s.Drawn.add(o.Drawn)
	s.KeySeconds += o.KeySeconds
	s.Tolerated.add(o.Tolerated)
	s.ToleratedIn.add(o.ToleratedIn)
	for finding, seeds := range o.Known {
		s.addKnown(finding, seeds...)
	}
	for kind, more := range o.SeenOvershoot {
		s.addOvershoots(kind, more)
	}
	s.Unreached = slices.DeleteFunc(s.Unreached, func(what string) bool { return !slices.Contains(o.Unreached, what) })
	s.addFailedSeeds(o.FailedSeeds...)
	s.Failed = append(s.Failed, o.Failed...)
	s.sort()
	s.Failed = s.Failed[:min(len(s.Failed), maxFailed)]
}

// addFailedSeeds makes a new list, so that clones can share the old one.
func (s *Sweep) addFailedSeeds(seeds ...uint64) {
	s.FailedSeeds = slices.Concat(s.FailedSeeds, seeds)
	slices.Sort(s.FailedSeeds)
}

// add adds one run and reports whether it broke a promise.
func (s *Sweep) add(r Report) bool {
	s.Seeds++
	if slices.Contains(r.Features, draw.Long.Name) {
		s.LongWorlds++
	}
	for _, name := range r.Features {
		s.Drawn[name]++
	}
	s.KeySeconds += r.KeySeconds
	s.Tolerated.add(r.Tolerated)
	for name := range r.Tolerated {
		s.ToleratedIn[name]++
	}
	for _, v := range r.Known {
		s.addKnown(v.Promise, r.Seed)
	}
	for kind, bursts := range r.SeenOvershoot {
		s.addOvershoots(kind, overshootsOf(r.Seed, bursts))
	}
	s.SimHours += r.SimSeconds / 3600
	for what, n := range r.Counts {
		if states[what] == fired {
			s.Faults[what] += n
		} else {
			s.Sometimes[what] += n
		}
	}
	for _, k := range r.Keys {
		over := float64(k.Overshoot) / float64(quota.Token)
		s.WorstOvershoot = max(s.WorstOvershoot, over)
		if len(r.Known) == 0 {
			s.WorstOverBound = max(s.WorstOverBound, over)
		}
	}
	if !r.Broken() {
		return false
	}
	s.Violations++
	s.addFailedSeeds(r.Seed)
	if len(s.Failed) < maxFailed {
		s.Failed = append(s.Failed, r)
	}
	return true
}
