package allowance

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// ResendDeferredAfter is the backoff after the books have not accepted some settlements. Their queue may be full for
// hours, and each try is a large log entry.
const ResendDeferredAfter = 15 * quota.Second

// outbox holds the messages about deferred settlements that go to the leader with the next rounds. A settlement that
// waits for the store would be lost with its agent. So the agent can hand it to the coordinators, which offer it to the
// region's agents until one reports it finished.
type outbox struct {
	// unacked holds the settlements that the books have not acknowledged yet.
	unacked []usage.Deferred
	// resendAt is the earliest time at which they are sent again.
	resendAt quota.Micros
	// finished are the ids of adopted ones that the agent is done with.
	finished []uint64
}

// Defer queues settlements for the next rounds to hand to the coordinators. An agent that stops calls it before its
// last rounds.
func (c *Reporter) Defer(all []usage.Deferred) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.outbox.unacked = append(c.outbox.unacked, all...)
	if len(all) > 0 {
		c.requestRound(soon, usage.Only(usage.DeferredLine))
	}
}

// Unacknowledged returns how many settlements passed to Defer the coordinators have not acknowledged yet.
func (c *Reporter) Unacknowledged() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.outbox.unacked)
}

// Finished reports that a settlement from ReporterConfig.Adopt or Defer is done, so that the coordinators delete it.
func (c *Reporter) Finished(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.outbox.finished = append(c.outbox.finished, id)
	c.requestRound(soon, usage.Only(usage.DeferredLine))
}

func (o *outbox) isDue(now quota.Micros) bool { return len(o.unacked) > 0 && now >= o.resendAt }

// fill adds to a request the finished ids, and as many due settlements as fit.
func (o *outbox) fill(now quota.Micros, r *usage.Request) {
	o.dropFinished()
	if o.isDue(now) {
		r.Deferred = usage.FirstDeferred(o.unacked)
	}
	r.Settled = slices.Clip(o.finished)
}

// dropFinished removes the copies of settlements that the agent has applied before the books acknowledged them. It
// must not run during a round, whose answer refers to a prefix of unacked.
func (o *outbox) dropFinished() {
	if len(o.unacked) == 0 || len(o.finished) == 0 {
		return
	}
	finished := slices.Sorted(slices.Values(o.finished))
	o.unacked = slices.DeleteFunc(slices.Clone(o.unacked), func(d usage.Deferred) bool {
		_, isFinished := slices.BinarySearch(finished, d.ID)
		return isFinished
	})
}

// answered drops what a response acknowledges, and backs off if the books have not accepted the settlements.
func (o *outbox) answered(now quota.Micros, r *usage.Request, resp *usage.Response) {
	if resp.Kept {
		o.unacked = o.unacked[len(r.Deferred):]
	}
	if r.Leaving {
		o.resendAt = 0
	} else if len(r.Deferred) > 0 && !resp.Kept {
		o.resendAt = now + ResendDeferredAfter
	}
	if resp.Kept || len(resp.Answers) > 0 {
		o.finished = o.finished[len(r.Settled):]
	}
}
