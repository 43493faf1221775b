package world

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// probeCounts is what a store has counted of a rule's probes and charges, and the time of the last probe.
type probeCounts struct {
	enforce.ProbeCounts
	last quota.Micros
}

func (t probeCounts) age(now quota.Micros) time.Duration { return max(0, now-t.last).Duration() }

// AddTally implements enforce.Store, as tally.lua does. Tallies do not survive a new store incarnation.
func (p port) AddTally(
	_ context.Context, rule string, more enforce.ProbeCounts,
) (enforce.ProbeCounts, time.Duration, error) {
	if err := p.reach(); err != nil {
		return enforce.ProbeCounts{}, 0, err
	}
	r := p.a.region
	now := r.time()
	t := r.probes[rule]
	if t.age(now) >= enforce.ProbeCountsLife {
		t = probeCounts{}
	}
	if more.Looks > 0 {
		t.last = now
	}
	t.ProbeCounts = t.Add(more)
	if t.Looks == 0 {
		return enforce.ProbeCounts{}, 0, nil
	}
	if r.probes == nil {
		r.probes = map[string]probeCounts{}
	}
	r.probes[rule] = t
	return t.ProbeCounts, t.age(now), nil
}
