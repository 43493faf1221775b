package play

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/live"
)

// Run plays a scenario on a World that it builds and closes, and returns the results, also if ctx
// ends early. If the scenario is wrong, the error is a rules.Problems. Another error means that a
// node ended by itself, or that a fault could not be injected.
func Run(ctx context.Context, o Options) (Report, error) {
	s, err := prepare(o)
	if err != nil {
		return Report{}, err
	}
	if o.Out == nil {
		o.Out = io.Discard
	}
	return s.run(ctx, o)
}

func (s *stage) run(ctx context.Context, o Options) (Report, error) {
	fmt.Fprintf(o.Out, "starting %d coordinators and %d regions …\n", s.coordinators, len(s.plan.Regions))
	world, err := live.Start(ctx, s.world(o))
	if err != nil {
		return Report{}, err
	}
	r := &run{stage: s, world: world, conductor: newConductor(s, world, o.Out)}
	report, err := r.play(ctx)
	if err = errors.Join(err, world.Close()); err != nil {
		return report, fmt.Errorf("play the scenario: %w", err)
	}
	return report, nil
}

// run is one run of a stage.
type run struct {
	*stage
	world     *live.World
	conductor *conductor
	tracks    []*live.Track // by key
	streams   uint64
	series    *series
	windows   int          // how often fair shares were measured in this round
	from, to  []live.Tally // of the last measurement, by key

	measured int             // how often fair shares were measured in all rounds
	calm     Calm            // what happened meanwhile
	judged   []judgement     // of all rounds
	memory   [][]live.Memory // at the end of each round
}

func (r *run) play(ctx context.Context) (Report, error) {
	for i, k := range r.plan.Keys {
		r.tracks = append(r.tracks, r.world.Track(live.Identity{Domain: k.Domain, Entries: k.Entries}, r.limits[i].Capacity))
	}
	var leases *live.Track // the report shows leases only if there is one key
	if len(r.tracks) == 1 {
		leases = r.tracks[0]
	}
	watch := r.world.Watch(leases)
	defer watch.Stop()
	awaitFirstSight(ctx, watch)
	r.series = newSeries(r.tracks, watch)
	sampling, stop := context.WithCancel(ctx)
	defer stop()
	var sampler sync.WaitGroup
	sampler.Go(func() { r.sample(sampling) })

	err := r.round(ctx)
	for err == nil && ctx.Err() == nil && r.conductor.now() < r.repeat {
		r.conductor.print("round %d", r.conductor.rounds+1)
		err = r.round(ctx)
	}
	stop()
	sampler.Wait()
	return r.report(ctx.Err() != nil, watch.Sight()), errors.Join(err, r.conductor.problem())
}

// awaitFirstSight waits until a watch has seen a leader. Otherwise it would not notice that an early event replaces it.
func awaitFirstSight(ctx context.Context, watch *live.Watch) {
	ctx, cancel := context.WithTimeout(ctx, slowest)
	defer cancel()
	for watch.Sight().Term == 0 && ctx.Err() == nil {
		sleep(ctx, 5*time.Millisecond)
	}
}

// round plays the scenario once. It returns an error if no further round is possible.
func (r *run) round(ctx context.Context) error {
	r.windows, r.from, r.to = 0, nil, nil
	r.conductor.again(ctx)
	loads, err := r.load(r.plan.Load)
	if err == nil {
		r.until(ctx, r.conductor.round+r.faults.Duration())
	}
	var ending sync.WaitGroup
	for _, l := range loads {
		ending.Go(l.Stop) // this waits for answers
	}
	if err == nil && ctx.Err() == nil {
		loads, err = r.load(r.plan.Final)
	}
	r.conductor.healAll(ctx)
	healed := r.conductor.now()
	if err == nil && ctx.Err() == nil {
		r.measure(ctx, healed)
		for _, l := range loads {
			ending.Go(l.Stop)
		}
	}
	ending.Wait()
	r.keepShares()
	if memory, failed := r.world.Memory(); failed == nil {
		r.memory = append(r.memory, memory)
	}
	return errors.Join(err, r.world.Died())
}

// load starts loads. Their requests are the same as in virtual time with the same seed.
func (r *run) load(planned []plan.Load) (loads []*live.Load, err error) {
	for _, l := range planned {
		r.streams++
		requests := plan.NewRequests(l, r.seed, r.streams)
		next := func() (live.Request, bool) {
			at, key, cost, ok := requests.Next()
			if !ok {
				return live.Request{}, false
			}
			return live.Request{At: at.Duration(), Track: r.tracks[key], Cost: cost}, true
		}
		one, err := r.world.Load(live.LoadSpec{Region: l.Region, Requests: next, Timeout: r.patience})
		if err != nil {
			return loads, err
		}
		loads = append(loads, one)
	}
	return loads, nil
}

// windows is how often fair shares are measured at most. In virtual time once is enough. Here a
// region may lose its session because this machine is too busy for a moment. A real fault shows in
// every window.
const windows = 3

// measure measures the fair shares, beginning three TTLs after healing.
func (r *run) measure(ctx context.Context, healed time.Duration) {
	for begin := healed + 3*r.timing.TTL; r.windows < windows; begin += r.window() {
		if !r.until(ctx, begin) {
			return
		}
		from := r.tally()
		if !r.until(ctx, begin+r.window()) {
			return
		}
		r.windows++
		r.from, r.to = from, r.tally()
		r.keepCalm()
		if r.windows == windows || !r.unfair() {
			return
		}
		r.from, r.to = nil, nil
		r.conductor.print("not every region has its fair share; measured once more")
	}
}

// window returns how long fair shares are measured.
func (r *run) window() time.Duration {
	return max((r.span - r.measureFrom()).Duration(), time.Second)
}

// unfair reports whether a region has missed its fair share of a key.
func (r *run) unfair() bool {
	for k := range r.tracks {
		for _, s := range r.fair(k) {
			if s.judged() && s.missed() {
				return true
			}
		}
	}
	return false
}

func (r *run) tally() (all []live.Tally) {
	for _, t := range r.tracks {
		all = append(all, t.Tally())
	}
	return all
}

// until waits for a time of the load. ok is false if ctx ends earlier.
func (r *run) until(ctx context.Context, at time.Duration) (ok bool) {
	return sleep(ctx, at-r.conductor.now())
}
