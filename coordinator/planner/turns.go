package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A bucket that is smaller than a request never admits it. So if the burst is too small for one request in each region,
// fair parts of it would help nobody, and the regions take turns. They stand in one line, and get room from its front,
// as far as the burst goes. A region keeps its place until it has had room for a whole turn, or pauses with it. If it
// saves for a request by then, its turn lasts until that has passed. So nobody overtakes the first in line.

// shortestTurn is in seconds. Rate on its way from one region to the next serves nobody, for a round trip and a commit.
// With a round trip of 240 ms, turns of this length lose about 4 %.
const shortestTurn = 10

// standing is a region's place in the order of turns. Lower ones come first.
type standing uint8

const (
	inLine    standing = iota // it has a request, and its turn has not begun or is not over
	overtime                  // it still uses its room, but its turn is over
	bystander                 // it has no request now
)

// raiseBursts calls raise, which raises the fair bursts within a total. If a region that takes part then lacks room, it
// begins again with the rooms of those whose turn it is, and reports true.
func (div *division) raiseBursts(total int64, takesPart func(*allocation) bool, raise func()) (inTurns bool) {
	before := make([]int64, 0, 8)
	for _, a := range div.inReach {
		before = append(before, a.fair[burst])
		div.endTurn(a)
	}
	raise()
	if !slices.ContainsFunc(div.inReach, func(a *allocation) bool { return takesPart(a) && a.lacksRoom() }) {
		return false
	}
	for i, a := range div.inReach {
		a.fair[burst] = before[i]
	}
	div.giveRooms(total, takesPart)
	raise()
	return true
}

// giveRooms raises the fair bursts of those that take part to their largest requests, from the front of the line.
func (div *division) giveRooms(total int64, takesPart func(*allocation) bool) {
	var line []*allocation
	free := total
	for _, a := range div.inReach {
		free -= a.fair[burst]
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
}

// compareTurns orders regions by their standing, and then by their places. Of two whose turns have just ended, the one
// that has had room for a shorter time comes first.
func (div *division) compareTurns(a, b *allocation) int {
	return cmp.Or(
		cmp.Compare(div.standingOf(a), div.standingOf(b)),
		div.comparePlaces(a, b),
		cmp.Compare(b.demand.roomChangedAt, a.demand.roomChangedAt),
		cmp.Compare(b.rank, a.rank),
	)
}

// comparePlaces compares two regions of the same standing. Without a request, an early place takes room from nobody.
func (div *division) comparePlaces(a, b *allocation) int {
	if div.standingOf(a) != inLine {
		return 0
	}
	return cmp.Compare(a.demand.inLineSince, b.demand.inLineSince)
}

func (div *division) standingOf(a *allocation) standing {
	d := a.demand
	switch {
	case a.saves(div.now):
		return inLine
	case div.now-d.lastRequest >= pauseAge:
		return bystander
	case !a.hasRoom(), div.now < div.turnEnd(a), d.saving.isRecent(div.now):
		return inLine
	}
	return overtime
}

// endTurn sends a region to the end of the line if its turn is over. A request that has come since has the place of its
// arrival. So has one that has its tokens, and lacks those of another limit: the lines of both must agree, or two
// regions could each keep what the other waits for.
func (div *division) endTurn(a *allocation) {
	switch d := a.demand; {
	case d == nil || !a.hasRoom():
	case div.standingOf(a) != inLine:
		d.inLineSince = div.now
	case d.saving.since >= div.turnEnd(a), a.saves(div.now) && d.bucket.level >= d.saving.cost:
		d.inLineSince = max(d.inLineSince, d.saving.since)
	}
}

// turnEnd returns when the turn of a region with room is over, unless it saves for a request.
func (div *division) turnEnd(a *allocation) quota.Micros {
	return a.demand.roomChangedAt + div.turnTime(a.largestCost)
}

// hasRoom reports whether the region's newest lease has room for its largest request.
func (a *allocation) hasRoom() bool {
	if a.inFlight() {
		return a.demand.fitsInto(a.arriving())
	}
	return a.demand.fitsInto(a.lease())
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
