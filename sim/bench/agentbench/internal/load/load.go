// Package load sends requests to a rate limiter, and records what it answers and when.
//
// In a closed loop each caller sends its next request when it has an answer, which finds the highest
// rate. In an open loop requests are due at fixed times, whatever the server does. Each is sent, and
// is timed from when it was due, so a stall counts for every request that it holds up: there is no
// coordinated omission. The generator's own delays count, too.
package load

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Request is a request in a domain. It has one descriptor for each entry.
type Request struct {
	Domain  string
	Entries []Entry
}

// Entry is the key and the value of a descriptor.
type Entry struct{ Key, Value string }

// Answer is what a server has decided.
type Answer int

const (
	Admitted  Answer = iota // within a limit
	Denied                  // over a limit
	Unlimited               // admitted, but the reply names no limit
)

// Client asks one server. Callers, numbered from 0, use it at the same time. A reply that is no
// decision is an error.
type Client interface {
	Ask(ctx context.Context, caller int, r Request) (Answer, error)
	Close() error
}

// Plan says what to send.
type Plan struct {
	Callers int     // the most requests in flight
	Rate    float64 // requests a second of an open loop, 0 for a closed loop
	Time    time.Duration
	// Draw returns a request. Each caller has its own source, which follows from Seed.
	Draw func(*rand.Rand) Request
	Seed uint64
	// Repeats is how often a caller sends a request before it draws another. 0 means once.
	Repeats int
	// Together is how many copies of a request are sent at once, each time. 0 means one. Callers and Rate count
	// them as one request.
	Together int
}

// Answers are the results of a run. There is at least one.
type Answers struct {
	Count [Unlimited + 1]int // by Answer
	Took  Latencies          // of each request
}

// Latencies are sorted.
type Latencies []time.Duration

// At returns the latency that the fraction q of the requests did not exceed.
func (l Latencies) At(q float64) time.Duration {
	return l[min(len(l)-1, int(q*float64(len(l))))]
}

// Run sends the requests of a plan, and returns when all are answered or one has failed.
func Run(ctx context.Context, c Client, p Plan) (Answers, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	starts := closedLoop(p.Time)
	if p.Rate > 0 {
		due := make(chan time.Time, max(1, int(p.Rate*p.Time.Seconds())))
		starts = openLoop(due)
		wg.Go(func() {
			if err := pace(ctx, due, time.Duration(float64(time.Second)/p.Rate)); err != nil {
				cancel(err)
			}
		})
	}
	each := make([]Answers, p.Callers)
	for i := range each {
		wg.Go(func() {
			var err error
			if each[i], err = p.call(ctx, c, i, starts); err != nil {
				cancel(err)
			}
		})
	}
	wg.Wait()
	if err := context.Cause(ctx); err != nil {
		return Answers{}, err
	}
	return merge(each), nil
}

// call is one caller. It sends a request for each of starts, and times it from then.
func (p Plan) call(ctx context.Context, c Client, caller int, starts iter.Seq[time.Time]) (own Answers, err error) {
	source := rand.New(rand.NewPCG(p.Seed, uint64(caller)))
	next := p.Draw(source)
	var mu sync.Mutex // guards own and err
	ask := func(start time.Time) {
		answer, failure := c.Ask(ctx, caller, next)
		took := time.Since(start)
		mu.Lock()
		defer mu.Unlock()
		if failure != nil {
			err = fmt.Errorf("ask: %w", failure)
			return
		}
		own.Took = append(own.Took, took)
		own.Count[answer]++
	}
	var copies sync.WaitGroup
	sent := 0
	for start := range starts {
		for range p.Together - 1 {
			copies.Go(func() { ask(start) })
		}
		ask(start)
		copies.Wait()
		if err != nil {
			return own, err
		}
		sent++
		if sent%max(1, p.Repeats) == 0 {
			next = p.Draw(source)
		}
	}
	return own, nil
}

func merge(each []Answers) (all Answers) {
	for _, own := range each {
		all.Took = append(all.Took, own.Took...)
		for answer, n := range own.Count {
			all.Count[answer] += n
		}
	}
	slices.Sort(all.Took)
	return all
}

// closedLoop starts a request whenever a caller is free: its first one, and others for d.
func closedLoop(d time.Duration) iter.Seq[time.Time] {
	end := time.Now().Add(d)
	return func(yield func(time.Time) bool) {
		for yield(time.Now()) && time.Now().Before(end) {
		}
	}
}

// openLoop gives a free caller the request that has been due for longest.
func openLoop(due <-chan time.Time) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for at := range due {
			if !yield(at) {
				return
			}
		}
	}
}

// pace sends the times at which requests are due, each when it has come, and closes due. It sends as
// many as due has room for, so it never waits for a caller.
func pace(ctx context.Context, due chan<- time.Time, interval time.Duration) error {
	defer close(due)
	at := time.Now()
	t, err := newTicker(interval)
	if err != nil {
		return fmt.Errorf("pace requests: %w", err)
	}
	defer t.stop()
	for range cap(due) {
		for time.Now().Before(at) {
			if err := errors.Join(t.wait(), ctx.Err()); err != nil {
				return fmt.Errorf("pace requests: %w", err)
			}
		}
		due <- at
		at = at.Add(interval)
	}
	return nil
}
