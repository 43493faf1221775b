package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A bucket that is smaller than a request never admits it. So if the burst is too small for one request in each region,
// fair parts of it would help nobody, and the regions take turns in order. A region keeps its room for a whole turn,
// or until it pauses, and beyond that while it saves for a request. Then the region that has been without room for
// longest is next.

// shortestTurn is in seconds. Rate on its way from one region to the next serves nobody, for a round trip and a commit.
// With a round trip of 240 ms, turns of this length lose about 4 %.
const shortestTurn = 10

// standing is a region's place in the order of turns. Lower ones come first.
type standing uint8

const (
	inItsTurn standing = iota // it has got room a moment ago, and uses it
	inLine                    // it has a request, and no room for it
	overtime                  // it still uses its room, but its turn is over
	bystander                 // it has no request now
)

// raiseBursts calls raise, which raises the fair bursts within a total. If a region that takes part then lacks room, it
// begins again with the rooms of those whose turn it is, and reports true.
func (div *division) raiseBursts(total int64, takesPart func(*allocation) bool, raise func()) (inTurns bool) {
	before := make([]int64, 0, 8)
	for _, a := range div.inReach {
		before = append(before, a.fair[burst])
	}
	raise()
	if !slices.ContainsFunc(div.inReach, func(a *allocation) bool { return takesPart(a) && a.lacksRoom() }) {
		return false
	}
	var line []*allocation
	free := total
	for i, a := range div.inReach {
		a.fair[burst] = before[i]
		free -= before[i]
		if takesPart(a) {
			line = append(line, a)
		}
	}
	slices.SortFunc(line, div.compareTurns)
	for _, a := range line {
		if more := a.largestCost - a.fair[burst]; more > 0 && more <= free {
			a.fair[burst] += more
			free -= more
		}
	}
	raise()
	return true
}

// compareTurns orders regions by their standing. Of two in line, the one that has waited longer comes first. Of two
// that have room, the one that has had it for a shorter time does.
func (div *division) compareTurns(a, b *allocation) int {
	s := div.standingOf(a)
	byTime := cmp.Compare(b.demand.roomChangedAt, a.demand.roomChangedAt)
	if s == inLine {
		byTime = -byTime
	}
	return cmp.Or(cmp.Compare(s, div.standingOf(b)), byTime, cmp.Compare(b.rank, a.rank))
}

func (div *division) standingOf(a *allocation) standing {
	d := a.demand
	lease := a.lease()
	if a.inFlight() {
		lease = a.arriving()
	}
	switch {
	case div.now-d.lastRequest >= pauseAge:
		return bystander
	case !d.fitsInto(lease):
		return inLine
	case div.now-d.roomChangedAt < div.turnTime(a.largestCost), a.saves(div.now):
		return inItsTurn
	}
	return overtime
}

// turnTime returns how long a turn lasts. The whole rate brings the tokens for at least two requests in it.
func (div *division) turnTime(cost int64) quota.Micros {
	const longest = 24 * 60 * 60 // also for a limit without a rate
	return between(shortestTurn, longest, 2*float64(cost)/div.scale.perSecond)
}

// fitsInto reports whether a bucket has room for the region's largest request.
func (d *demand) fitsInto(c quota.Capacity) bool { return c.Burst >= max(d.largest, quota.Token) }

// noteRoom notes the beginning or the end of a turn, if a new lease is one.
func (a *allocation) noteRoom(now quota.Micros, lease quota.Capacity) {
	if d := a.demand; d != nil && d.fitsInto(lease) != d.fitsInto(a.lease()) {
		d.roomChangedAt = now
	}
}

// needsRoom reports whether the region expects a request, and so takes part in the turns.
func (a *allocation) needsRoom() bool { return a.active() && a.largestCost > 0 }

// lacksRoom reports whether the region's fair burst is too small for a request that it expects.
func (a *allocation) lacksRoom() bool { return a.needsRoom() && a.largestCost > a.fair[burst] }
