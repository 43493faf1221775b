package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A bucket can never admit a request that exceeds its burst. If the total burst cannot hold one request per region,
// fair shares would help nobody, so the regions take turns. They form a FIFO queue, and are granted burst from the
// front until it runs out. A region keeps its position until it has held the burst for a full turn, or goes idle with
// it. If it is saving for a request by then, its turn lasts until that request is admitted, so the head of the queue is
// never overtaken.

// shortestTurn is the minimum turn, in seconds. Rate in transit between regions is unusable for a round trip plus a
// commit. With a 240 ms round trip, turns of this length lose about 4%.
const shortestTurn = 10

// turnPriority is a region's priority class in the queue. Lower values go first.
type turnPriority uint8

const (
	turnQueued  turnPriority = iota // has a request, and is waiting for or within its turn
	turnExpired                     // still using its burst after its turn has ended
	turnIdle                        // has no request
)

// raiseBursts calls raise, which increases the fair bursts within total. If that leaves a participating region unable
// to fit its request, it starts over, serves the front of the queue first, and returns true.
func (div *division) raiseBursts(total int64, participates func(*allocation) bool, raise func()) (inTurns bool) {
	before := make([]int64, 0, 8)
	for _, a := range div.inReach {
		before = append(before, a.fair[burst])
		div.endTurn(a)
	}
	raise()
	if !slices.ContainsFunc(div.inReach, func(a *allocation) bool { return participates(a) && a.lacksRoom() }) {
		return false
	}
	for i, a := range div.inReach {
		a.fair[burst] = before[i]
	}
	div.grantTurns(total, participates)
	raise()
	return true
}

// grantTurns raises the fair burst of each participating region to its largest request, in queue order.
func (div *division) grantTurns(total int64, participates func(*allocation) bool) {
	var candidates []*allocation
	free := total
	for _, a := range div.inReach {
		free -= a.fair[burst]
		if participates(a) {
			candidates = append(candidates, a)
		}
	}
	slices.SortFunc(candidates, div.compareTurns)
	for _, a := range candidates {
		if more := a.largestCost - a.fair[burst]; more > 0 && more <= free {
			a.fair[burst] += more
			free -= more
		}
	}
}

// compareTurns orders regions by priority, then by queue position. If two turns have just ended, the region that held
// its burst for less time goes first.
func (div *division) compareTurns(a, b *allocation) int {
	return cmp.Or(
		cmp.Compare(div.priorityOf(a), div.priorityOf(b)),
		div.comparePositions(a, b),
		cmp.Compare(b.demand.roomChangedAt, a.demand.roomChangedAt),
		cmp.Compare(b.rank, a.rank),
	)
}

// comparePositions compares two regions of equal priority. Position matters only for regions that are queued.
func (div *division) comparePositions(a, b *allocation) int {
	if div.priorityOf(a) != turnQueued {
		return 0
	}
	return cmp.Compare(a.demand.inLineSince, b.demand.inLineSince)
}

func (div *division) priorityOf(a *allocation) turnPriority {
	d := a.demand
	switch {
	case a.saves(div.now):
		return turnQueued
	case div.now-d.lastRequest >= pauseAge:
		return turnIdle
	case !a.hasRoom(), div.now < div.turnEnd(a), d.saving.isRecent(div.now):
		return turnQueued
	}
	return turnExpired
}

// endTurn moves a region to the back of the queue if its turn is over. A request that arrived since then is queued by
// its arrival time. So is one that has its tokens here but is waiting on another limit: both queues must agree on the
// order, or two regions could deadlock.
func (div *division) endTurn(a *allocation) {
	switch d := a.demand; {
	case d == nil || !a.hasRoom():
	case div.priorityOf(a) != turnQueued:
		d.inLineSince = div.now
	case d.saving.since >= div.turnEnd(a), a.saves(div.now) && d.bucket.level >= d.saving.cost:
		d.inLineSince = max(d.inLineSince, d.saving.since)
	}
}

// turnEnd returns when a region's current turn ends, unless it is saving for a request.
func (div *division) turnEnd(a *allocation) quota.Micros {
	return a.demand.roomChangedAt + div.turnDuration(a.largestCost)
}

// hasRoom reports whether the region's largest request fits in its latest lease.
func (a *allocation) hasRoom() bool {
	if a.inFlight() {
		return a.demand.fitsInto(a.arriving())
	}
	return a.demand.fitsInto(a.lease())
}

// turnDuration returns the length of a turn, in which the full rate refills at least two requests.
func (div *division) turnDuration(cost int64) quota.Micros {
	const maxTurnSeconds = 24 * 60 * 60 // also applies to a limit without a rate
	return between(shortestTurn, maxTurnSeconds, 2*float64(cost)/div.scale.perSecond)
}

// fitsInto reports whether a bucket has room for the region's largest request.
func (d *demand) fitsInto(c quota.Capacity) bool { return c.Burst >= max(d.largest, quota.Token) }

// noteRoom records the time if the new lease starts or ends a turn.
func (a *allocation) noteRoom(now quota.Micros, lease quota.Capacity) {
	if d := a.demand; d != nil && d.fitsInto(lease) != d.fitsInto(a.lease()) {
		d.roomChangedAt = now
	}
}

// needsRoom reports whether the region expects a request, and so takes part in the turns.
func (a *allocation) needsRoom() bool { return a.active() && a.largestCost > 0 }

// lacksRoom reports whether the region's fair burst is too small for a request that it expects.
func (a *allocation) lacksRoom() bool { return a.needsRoom() && a.largestCost > a.fair[burst] }
