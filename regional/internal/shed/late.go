package shed

import (
	"context"
	"time"
)

// A check with a permit still waits for the Redis call in flight, and then for its own. With a timeout of 20 ms, one
// slow call makes it late. If it is sent all the same, its charges must be refunded, which costs Redis several times
// as much as a decision, and makes further checks late. So a check with a short deadline is sent only within two thirds
// of its timeout, or one third while its queue sheds. If it misses that time, or if its answer comes too late, it gets
// an error instead of a decision.

// SendBy returns the time by which a request that has just arrived must be sent to Redis. ok is false unless it may go
// without a decision after its admission. A deadline that leaves less than MinWait to queue never qualifies, because a
// client may have chosen it for that purpose.
func (a *AdmissionQueue) SendBy(ctx context.Context, kind Kind) (at time.Time, ok bool) {
	deadline, ok := ctx.Deadline()
	if !ok || kind != Check {
		return at, false
	}
	timeout := time.Until(deadline)
	if maxWait := timeout / 2; maxWait < a.cfg.MinWait || maxWait >= shortMaxWait {
		return at, false
	}
	if a.Shedding() {
		return deadline.Add(-timeout * 2 / 3), true
	}
	return deadline.Add(-timeout / 3), true
}

// Late returns the error for an admitted check that has run out of time. If the queue sheds, the check counts as shed.
// It does not keep the queue shedding, because a pause of Redis makes checks late without any overload.
func (a *AdmissionQueue) Late() error {
	if !a.Shedding() {
		return context.DeadlineExceeded
	}
	g := a.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shed[Check]++
	return ErrOverloaded
}
