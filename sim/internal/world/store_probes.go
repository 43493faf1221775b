package world

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// probeTally is what a store has counted of a rule's probes and charges, and the time of the last probe.
type probeTally struct {
	enforce.Tally
	last quota.Micros
}

func (t probeTally) age(now quota.Micros) time.Duration { return max(0, now-t.last).Duration() }

// AddTally implements enforce.Store, as tally.lua does. Tallies do not survive a new store incarnation.
func (p port) AddTally(_ context.Context, rule string, more enforce.Tally) (enforce.Tally, time.Duration, error) {
	if err := p.reach(); err != nil {
		return enforce.Tally{}, 0, err
	}
	r := p.a.region
	now := r.time()
	t := r.probes[rule]
	if t.age(now) >= enforce.TallyLife {
		t = probeTally{}
	}
	if more.Looks > 0 {
		t.last = now
	}
	t.Tally = t.Add(more)
	if t.Looks == 0 {
		return enforce.Tally{}, 0, nil
	}
	if r.probes == nil {
		r.probes = map[string]probeTally{}
	}
	r.probes[rule] = t
	return t.Tally, t.age(now), nil
}
