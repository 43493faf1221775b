package once

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// maxDeferredBytes bounds the attempts that wait for the store: about 60,000 of the usual size.
	maxDeferredBytes = 32 << 20
	// maxDeferral is how long they wait. Later the store may have forgotten that another agent has settled the same.
	maxDeferral = 10 * time.Minute
	// tryEvery is the pause between two rounds over them.
	tryEvery = 250 * time.Millisecond
	// maxFailures in a row end a round. One is not enough: of a cluster, only a part may be away.
	maxFailures = 16
	// lastRound bounds the round at the agent's end.
	lastRound = time.Second
)

// deferred is the queue of attempts that have no answer of the store. It ends with the process.
type deferred struct {
	mu    sync.Mutex
	queue []*attempt
	bytes int
	wake  chan struct{} // holds a token after an add
}

// add reports whether there was room for a.
func (d *deferred) add(a *attempt) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.bytes+a.bytes > maxDeferredBytes {
		return false
	}
	d.queue, d.bytes = append(d.queue, a), d.bytes+a.bytes
	select {
	case d.wake <- struct{}{}:
	default:
	}
	return true
}

func (d *deferred) len() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.queue)
}

// try calls ends with the first attempt, and drops it or moves it to the back. Only Run calls it, and not for an empty queue.
func (d *deferred) try(ends func(*attempt) bool) (ended bool) {
	d.mu.Lock()
	a := d.queue[0]
	d.mu.Unlock()
	ended = ends(a)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.queue[0], d.queue = nil, d.queue[1:]
	if ended {
		d.bytes -= a.bytes
	} else {
		d.queue = append(d.queue, a)
	}
	return ended
}

// Run finishes deferred settlements until ctx ends, and then tries them for a last time.
func (s *Settler) Run(ctx context.Context) {
	for ctx.Err() == nil {
		var pause <-chan time.Time
		wake := s.deferred.wake
		if s.deferred.len() > 0 {
			pause, wake = time.After(tryEvery), nil
		}
		select {
		case <-ctx.Done():
		case <-wake:
		case <-pause:
			s.round(ctx)
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastRound)
	defer cancel()
	s.round(last)
	s.drop(s.deferred.len(), "the agent stops")
}

// round tries each deferred attempt once, while the store answers.
func (s *Settler) round(ctx context.Context) {
	failures, old := 0, 0
	ends := func(a *attempt) bool {
		if time.Since(a.began) > maxDeferral {
			old++
			return true
		}
		first, err := s.cfg.Marks.Mark(ctx, a.name, a.value)
		if err != nil {
			return false
		}
		if _, err := s.finish(ctx, a, first); err != nil && !errors.Is(err, ErrRepeated) {
			s.cfg.Logger.Warn("a deferred settlement is refused", "err", err)
		}
		return true
	}
	for n := s.deferred.len(); n > 0 && failures < maxFailures && ctx.Err() == nil; n-- {
		if failures++; s.deferred.try(ends) {
			failures = 0
		}
	}
	s.drop(old, "Redis was away for "+maxDeferral.String())
}

func (s *Settler) drop(n int, why string) {
	if n > 0 {
		s.outcomes.WithLabelValues("dropped").Add(float64(n))
		s.cfg.Logger.Error("deferred settlements are dropped, so their estimates stay charged", "settlements", n, "because", why)
	}
}
