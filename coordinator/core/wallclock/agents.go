package wallclock

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// forgetAfter is how long the clock of a silent agent still counts.
	forgetAfter = 60 * quota.Second
	// usualDelay is how late a sync may arrive on a link that works.
	usualDelay = 2 * quota.Second
	// backlogDrainsIn is how long the syncs that a partition has held up take to arrive, once the first of them has.
	backlogDrainsIn = 3 * quota.Second
)

// Agents holds the wall clocks that agents have lately reported, so that they can correct each other and the leader.
// In its methods, now is a monotonic time. The zero value is ready, and is not safe for concurrent use.
type Agents struct {
	readings map[agent]reading
	cluster  clusterTime
}

type agent struct{ region, id string }

// reading is an agent's wall clock, the time that it follows, and the monotonic time at which both arrived.
type reading struct {
	wall, followed, at quota.Micros
	// steadySince is since when each of the agent's readings has agreed with the one before it.
	steadySince quota.Micros
}

// agreesWith reports whether the agent's clock has advanced as much as the leader's since an earlier reading.
func (r reading) agreesWith(earlier reading) bool {
	gained := (r.wall - earlier.wall) - (r.at - earlier.at)
	return max(gained, -gained) <= usualDelay
}

// mayBeLate reports whether the reading may be from a sync that was held up, which looks like a clock that is behind.
func (r reading) mayBeLate() bool { return r.at-r.steadySince < backlogDrainsIn }

// Observe records the clocks in an agent's sync.
func (a *Agents) Observe(now quota.Micros, req *quota.SyncRequest) {
	if req.Wall <= 0 {
		return
	}
	if a.readings == nil {
		a.readings = map[agent]reading{}
	}
	key := agent{region: req.Region, id: req.Agent}
	last, isKnown := a.readings[key]
	if !isKnown {
		a.forgetSilent(now)
		a.cluster.recountAt = now
	}
	r := reading{wall: req.Wall, followed: req.Time, at: now, steadySince: now}
	if isKnown && r.agreesWith(last) {
		r.steadySince = last.steadySince
	}
	a.readings[key] = r
	if a.cluster.offset == 0 && req.Time > 0 {
		a.cluster.offset = req.Time - now
	}
}

// Gone forgets the clock of an agent that has disconnected. It has a new name after a restart, and would count again.
func (a *Agents) Gone(region, id string) { delete(a.readings, agent{region: region, id: id}) }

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
