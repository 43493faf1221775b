package shed

import (
	"context"
	"time"
)

// A check with a permit still waits for the Redis call in flight, and then for its own. With a timeout of 20 ms, one
// slow call makes it late. If it is sent all the same, its charges must be refunded, which costs Redis several times
// as much as a decision, and makes further checks late. So while a queue sheds, a check with a short deadline is sent
// only within the first third of its timeout. It is shed if it misses that time, or if its answer comes too late.

const (
	// sendWithinParts is the inverse of that part of the timeout.
	sendWithinParts = 3
	// If fewer than one in hopelessRatio of the admitted checks are in time, Redis is too slow for their deadlines at any
	// load. That is an outage, so none is shed late in the next period, and on_store_failure decides them.
	hopelessRatio = 10
)

// SendBy returns the time by which a request that has just arrived must be sent to Redis. ok is false unless it may be
// shed after its admission. A deadline that leaves less than MinWait to queue never qualifies, because a client may
// have chosen it to get shed.
func (a *AdmissionQueue) SendBy(ctx context.Context, kind Kind) (at time.Time, ok bool) {
	if kind != Check || !a.shedsLate.Load() {
		return at, false
	}
	deadline, ok := ctx.Deadline()
	if !ok {
		return at, false
	}
	now := time.Now()
	timeout := deadline.Sub(now)
	if maxWait := timeout / 2; maxWait < a.cfg.MinWait || maxWait >= shortMaxWait {
		return at, false
	}
	return now.Add(timeout / sendWithinParts), true
}

// ShedLate counts an admitted check that has run out of time, and returns ErrOverloaded. Such checks do not keep the
// queue shedding, because a slow Redis causes them without any overload.
func (a *AdmissionQueue) ShedLate() error {
	g := a.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	a.byKind[Check].late++
	g.shed[Check]++
	return ErrOverloaded
}

// shedsLate reports whether the FIFO's requests may be shed after their admission.
func (q *fifo) shedsLate() bool { return q.shedding && !q.wasHopeless }

// isHopeless reports whether nearly all requests that were admitted in this period have been late.
func (q *fifo) isHopeless() bool {
	inTime := q.admitted - q.late
	return inTime*hopelessRatio < q.admitted
}
