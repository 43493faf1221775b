package wallclock

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// forgetAfter is how long the clock of a silent agent still counts.
const forgetAfter = 60 * quota.Second

// Agents holds the wall clocks that agents have lately reported, so that they can correct a leader whose time is
// behind. In its methods, now is a monotonic time. The zero value is ready, and is not safe for concurrent use.
type Agents struct{ readings map[agent]reading }

type agent struct{ region, id string }

// reading is an agent's wall clock, and the monotonic time at which it arrived.
type reading struct{ wall, at quota.Micros }

// Observe records the wall clock of an agent. 0 stands for no reading.
func (a *Agents) Observe(now quota.Micros, region, id string, wall quota.Micros) {
	if wall <= 0 {
		return
	}
	if a.readings == nil {
		a.readings = map[agent]reading{}
	}
	key := agent{region: region, id: id}
	if _, isKnown := a.readings[key]; !isKnown {
		a.forgetSilent(now)
	}
	a.readings[key] = reading{wall: wall, at: now}
}

func (a *Agents) forgetSilent(now quota.Micros) {
	maps.DeleteFunc(a.readings, func(_ agent, r reading) bool { return now-r.at > forgetAfter })
}

// Vote is the outcome of comparing the agents' clocks with the leader's.
type Vote struct {
	// Agreed is the latest time that all clocks but one have reached, and at least two. So one slow clock does not
	// lower it, and clocks that are ahead do not raise it while two are right. It is 0 without an agent.
	Agreed quota.Micros
	// Latest is the time of the clock that is furthest ahead.
	Latest quota.Micros
	// Regions is how many regions took part.
	Regions int
}

// Vote compares the agents' clocks with own, the wall clock of the leader's machine.
func (a *Agents) Vote(now, own quota.Micros) Vote {
	a.forgetSilent(now)
	clocks := []quota.Micros{own}
	regions := map[string]bool{}
	for key, r := range a.readings {
		clocks = append(clocks, r.wall+now-r.at)
		regions[key.region] = true
	}
	slices.Sort(clocks)
	vote := Vote{Latest: slices.Max(clocks), Regions: len(regions)}
	switch {
	case len(clocks) == 2:
		vote.Agreed = clocks[0]
	case len(clocks) > 2:
		vote.Agreed = clocks[1]
	}
	return vote
}
