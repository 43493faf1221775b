package enforce

import (
	"context"
	"math"
	"time"
)

// A request has one deadline: that of its caller, less the time for the answer. It ends every wait for a lease, a
// payment or an allowance, because a gateway that fails open admits a request whose denial comes too late. It never
// ends a store call. Within that deadline, each limit has its own longest wait, which also counts from the arrival.

const (
	// answerTime is the most that is set aside for the last store call and the answer. A caller who allows less than
	// four times as long leaves a quarter for them.
	answerTime = 100 * time.Millisecond
	// noDeadline is the timeout of a caller who has sent none.
	noDeadline = time.Duration(math.MaxInt64)

	// leaseTrips is how many times a lease may cost the region's round trip to the coordinators, which includes a
	// commit: tokens are recalled in one entry of the log and assigned in another, and each may wait for the one before.
	leaseTrips = 4
	// longestDefaultWait leaves time to answer a caller with a timeout of 1 s, even if it sends no deadline.
	longestDefaultWait = 900 * time.Millisecond
)

// setDeadline computes the deadline of a request that has just arrived. An enforcer without Config.Remote has no clock,
// and leaves the deadline to Config.Leases.
func (t *task) setDeadline(ctx context.Context) {
	t.timeToWait = noDeadline
	if _, ok := ctx.Deadline(); ok && t.e.remote != nil {
		left := t.e.remote.cfg.TimeLeft(ctx)
		t.timeToWait = left - min(left/4, answerTime)
	}
}

// elapsed returns the time since the request arrived, including its store calls.
func (t *task) elapsed() time.Duration {
	if t.e.remote == nil {
		return t.waited
	}
	return max(t.waited, t.e.remote.cfg.Now()-t.arrivedAt)
}

// timeLeft returns how much is left of a wait that may last so long from the request's arrival. It is 0 after the
// request's deadline.
func (t *task) timeLeft(wait time.Duration) time.Duration {
	return max(0, min(wait, t.timeToWait)-t.elapsed())
}

// longestWait returns the total time that a request may wait for an item. An explicit cold_start_wait is used as it is.
// The default covers the recall of tokens from a distant region, and grows with this region's own distance from the
// coordinators: a round trip of 80 ms adds 320 ms, up to longestDefaultWait in all. For a budget it grows only if the
// caller has said how long it waits, because an answer that nobody receives would be billed.
func (t *task) longestWait(it *item) time.Duration {
	wait := it.limit.ColdStartWait
	switch {
	case wait == 0, it.limit.ColdStartWaitGiven, !t.snap.waitsGrowWithRoundTrip():
		return wait
	case it.budget && t.timeToWait == noDeadline:
		return wait
	}
	return min(wait+leaseTrips*t.e.view.Load().RoundTrip, longestDefaultWait)
}
