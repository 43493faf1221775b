package demo

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Event is something that happened during the demo.
type Event struct {
	At   time.Duration // since the load began
	Text string
}

// script executes the events of the demo and records all that happens.
type script struct {
	options Options
	start   time.Time
	faults  *faults

	mu     sync.Mutex
	events []Event
}

// step is one event, at a second of the story.
type step struct {
	at float64
	do func() error
}

func (s *script) steps() []step {
	return []step{
		{27, func() error { return s.faults.stopLeader(false) }},
		{43, func() error { return s.faults.lose(frankfurt, virginia) }},
		{62, func() error { return s.faults.cut(frankfurt, false, false) }},
		{crowdComes, func() error { s.note("a crowd comes to Tokyo"); return nil }},
	}
}

// run plays the steps again and again until the duration is over or ctx ends.
func (s *script) run(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	await := func(at time.Duration) bool {
		timer.Reset(time.Until(s.start.Add(at)))
		select {
		case <-timer.C:
			return true
		case <-ctx.Done():
			return false
		}
	}
	cycle := s.options.cycle()
	for began := time.Duration(0); ; began += cycle {
		for _, step := range s.steps() {
			at := began + time.Duration(step.at/story.Seconds()*float64(cycle))
			if at >= s.options.length() {
				break
			}
			if !await(at) {
				return
			}
			if err := step.do(); err != nil {
				s.note(fmt.Sprint(err))
			}
		}
		if !await(min(began+cycle, s.options.length())) || began+cycle >= s.options.length() {
			return
		}
	}
}

// note records an event.
func (s *script) note(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = append(s.events, Event{At: time.Since(s.start), Text: text})
}

// history returns all events so far.
func (s *script) history() []Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.events[:len(s.events):len(s.events)]
}
