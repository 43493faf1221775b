package play

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live"
)

// Event is something that happened in a run.
type Event struct {
	AtS  float64 `json:"at_s"` // since the load began
	Text string  `json:"text"`
}

// conductor injects the faults of a stage into a World. Each fault is a goroutine. It ends with its
// fault, or when everything heals.
type conductor struct {
	*stage
	world *live.World
	out   io.Writer
	start time.Time

	rounds uint64        // how many have begun
	round  time.Duration // when this one began

	// whole ends only with the run. The scenario's events begin under it, so that one that is late, for example because
	// an election is slow on a busy machine, delays the healing and is not left out.
	whole  context.Context
	ctx    context.Context // ends when everything heals
	heal   context.CancelFunc
	faults sync.WaitGroup
	cuts   *cuts

	mu       sync.Mutex
	events   []Event
	counts   map[string]int
	problems []error
	busy     map[string]chan struct{} // by fault.on: full while it has a fault
	drawn    uint64                   // number of random sources
	edited   bool
	away     map[string][]time.Duration // by region, how long it was without the coordinators
	outages  map[string]time.Duration   // by region, how long it was without its store
	back     map[string]time.Time       // by region, when its store came back; in the future while it is away
	owing    map[string]int             // by region, agents killed that may owe their store something
	rewinds  map[string]int             // by region, how often its store may have lost its last writes
}

func newConductor(s *stage, w *live.World, out io.Writer) *conductor {
	return &conductor{
		stage: s, world: w, out: out, start: time.Now(), counts: map[string]int{}, busy: map[string]chan struct{}{},
		away: map[string][]time.Duration{}, outages: map[string]time.Duration{}, owing: map[string]int{},
		back: map[string]time.Time{}, rewinds: map[string]int{}, cuts: newCuts(),
	}
}

// again begins a round: everything that the stage says happens from now on, until healAll.
func (c *conductor) again(ctx context.Context) {
	c.whole = ctx
	c.ctx, c.heal = context.WithCancel(ctx)
	c.rounds, c.round = c.rounds+1, c.now()
	c.begin()
}

func (c *conductor) now() time.Duration { return time.Since(c.start) }

func (c *conductor) note(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := Event{AtS: float64(c.now().Milliseconds()) / 1000, Text: fmt.Sprintf(format, args...)}
	c.events = append(c.events, e)
	fmt.Fprintf(c.out, "%8.3fs  %s\n", e.AtS, e.Text)
}

// print writes a line that is not an event.
func (c *conductor) print(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	fmt.Fprintf(c.out, "%8.3fs  %s\n", c.now().Seconds(), fmt.Sprintf(format, args...))
}

func (c *conductor) count(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts[what]++
}

// failed records a fault that could not be injected, so that the run fails.
func (c *conductor) failed(what string, err error) {
	if err == nil || c.ctx.Err() != nil && errors.Is(err, c.ctx.Err()) {
		return
	}
	c.note("%s: %v", what, err)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.problems = append(c.problems, fmt.Errorf("%s: %w", what, err))
}

// fault is something that goes wrong for a while.
type fault struct {
	// what is the name under which the fault is counted, text describes it for people.
	what, text string
	// on names a process or a store that has only one fault at a time.
	on string
	// length is how long it lasts, unless everything heals earlier. 0 is no time.
	length time.Duration
	// patient faults are the scenario's events. They wait until another fault of the same process or store is over, and
	// begin even if the healing has. Others are skipped in both cases.
	patient bool
	begin   func() error
	end     func(lasted time.Duration) error // nil for none
}

// inflict injects a fault and returns when it is over.
func (c *conductor) inflict(f fault) {
	ctx := c.ctx
	if f.patient {
		ctx = c.whole
	}
	free, ok := c.claim(ctx, f.on, f.patient)
	if !ok {
		return
	}
	defer free()
	c.note("%s", f.text)
	c.count(f.what)
	began := time.Now()
	if err := f.begin(); err != nil {
		c.failed(f.text, err) // a part may have begun, so call end, too
	} else {
		c.wait(f.length)
	}
	if f.end != nil {
		if err := f.end(time.Since(began)); err != nil {
			c.failed("end of "+f.what, err)
			return
		}
		c.note("over: %s", f.text)
	}
}

// claim reserves a name for one fault. ok is false if the name is in use and the caller does not
// wait, or if ctx ends.
func (c *conductor) claim(ctx context.Context, name string, wait bool) (free func(), ok bool) {
	if name == "" {
		return func() {}, ctx.Err() == nil
	}
	c.mu.Lock()
	one, known := c.busy[name]
	if !known {
		one = make(chan struct{}, 1)
		c.busy[name] = one
	}
	c.mu.Unlock()
	free = func() { <-one }
	select {
	case one <- struct{}{}:
		return free, ctx.Err() == nil || release(free)
	default:
	}
	if !wait {
		return nil, false
	}
	select {
	case one <- struct{}{}:
		return free, true
	case <-ctx.Done():
		return nil, false
	}
}

// release frees a name that was reserved too late.
func release(free func()) bool {
	free()
	return false
}

// wait returns after d, or when everything heals.
func (c *conductor) wait(d time.Duration) (ok bool) { return sleep(c.ctx, d) }

// sleep returns after d. ok is false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) (ok bool) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// at calls do at a time of the load, unless that time is after the faults.
func (c *conductor) at(at quota.Micros, do func()) {
	if at >= c.stage.faults {
		return
	}
	c.faults.Go(func() {
		if sleep(c.whole, c.round+at.Duration()-c.now()) {
			do()
		}
	})
}

// every calls do at random times with a mean distance. Each kind of fault has a random source of
// its own in each round. The next call does not wait for the last one.
func (c *conductor) every(mean quota.Micros, stream uint64, do func(*rand.Rand)) {
	if mean == 0 {
		return
	}
	rnd := rand.New(rand.NewPCG(c.seed, c.rounds<<32|stream))
	c.faults.Go(func() {
		for c.wait(quota.Micros(rnd.ExpFloat64() * float64(mean)).Duration()) {
			// Create the source here, so that it does not depend on how long other faults take.
			own := rand.New(rand.NewPCG(rnd.Uint64(), stream))
			c.faults.Go(func() { do(own) })
		}
	})
}

// between draws a time and scales it like all times of the run.
func (c *conductor) between(rnd *rand.Rand, least, most time.Duration) time.Duration {
	d := least + time.Duration(rnd.Int64N(int64(most-least)+1))
	return time.Duration(float64(d) * c.factor)
}

// healAll ends all faults.
func (c *conductor) healAll(ctx context.Context) {
	c.heal()
	c.faults.Wait()
	c.repair()
	c.mu.Lock()
	edited := c.edited
	c.mu.Unlock()
	if edited && ctx.Err() == nil {
		if err := c.restore(ctx); err != nil {
			c.mu.Lock()
			c.problems = append(c.problems, err)
			c.mu.Unlock()
		}
	}
	c.note("healed")
}

// problem returns the faults that could not be injected or ended, nil for none.
func (c *conductor) problem() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return errors.Join(c.problems...)
}

// history returns what happened so far.
func (c *conductor) history() ([]Event, map[string]int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.events[:len(c.events):len(c.events)], maps.Clone(c.counts)
}

func (c *conductor) regions() (all []string) {
	for _, r := range c.world.Regions() {
		all = append(all, r.Name)
	}
	return all
}

// words joins the parts that are not empty.
func words(parts ...string) string {
	var some []string
	for _, p := range parts {
		if p != "" {
			some = append(some, p)
		}
	}
	return strings.Join(some, " ")
}
