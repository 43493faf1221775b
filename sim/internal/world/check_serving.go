package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file checks the promise Serving: while a region's store is down or slow and a leader answers, a client who sends
// single hits evenly, at half of a strict rate limit and with a timeout of a second, is not denied. Its customers are
// active before the outage, so they hold leases. It knows only the rules and their answers, and one denial without a
// tolerance breaks it. load_steady.go has these customers.

const (
	servingTimeout = quota.Second
	// shortestWait and longestWait bound how long such a request waits for a charge, and storeWait for its store first.
	shortestWait, longestWait = 500 * millisecond, 900 * millisecond
	storeWait                 = longStoreTimeout
	// activeBefore is how long a customer must have been served before an outage that is judged.
	activeBefore = 2 * quota.Second
)

// judge takes the answer to a request under the promise.
func (c *steadyCustomer) judge(a *agent, sentAt quota.Micros, isServed bool) {
	w := c.region.w
	w.count("requests that the promise Serving judges")
	c.judged++
	if isServed {
		return
	}
	excuse := c.excuse(a, sentAt)
	if excuse == nil {
		w.violate("Serving", "%s denies the customer %q at half of their limit, %v into an outage, after %v",
			a.name, c.name, (sentAt - c.region.downSince).Duration(), (w.loop.Now() - sentAt).Duration())
		return
	}
	if excuse == tolerance.OutlastedWait {
		c.outlasted++
	}
	w.tolerances.Apply(excuse, c.key)
}

// excuse returns the tolerance for a request that an agent denies now, or nil if there is none.
func (c *steadyCustomer) excuse(a *agent, sentAt quota.Micros) *tolerance.Tolerance {
	w := c.region.w
	took := w.loop.Now() - sentAt
	switch {
	case took == 0 && c.deniedAt > 0 && sentAt-c.deniedAt < min(c.interval, quota.Second):
		return tolerance.RepeatedDenial
	case c.region.hasUnsettledNeighbour(sentAt):
		return tolerance.SecondStore
	case c.hasNoSpare && took > 0 && w.plan.Faults.Network.Duplicate > 0:
		return tolerance.RepeatedCharge
	case w.endsShortenedSleep():
		return tolerance.ShortenedSleep
	case c.mayLackAdvice(a, sentAt):
		return tolerance.DistantMove
	case took >= shortestWait && c.outlasted <= c.judged/tolerance.OneInOutlasted:
		return tolerance.OutlastedWait
	}
	return nil
}

// noteDenial takes any denial, because the agent also repeats one that the promise has not covered.
func (c *steadyCustomer) noteDenial(sentAt quota.Micros) {
	now := c.region.w.loop.Now()
	if now <= sentAt {
		return
	}
	c.deniedAt = now
	for _, sharer := range c.sharers {
		sharer.deniedAt = now
	}
}

// mayLackAdvice reports whether a request may be decided before its agent can use the tokens that the customer has
// left behind, in the first second of an outage. Under several limits, that takes up to four round trips in a row: one
// limit's charge, the open sync, the sync whose answer says that another limit's tokens are stranded, and their charge.
func (c *steadyCustomer) mayLackAdvice(a *agent, sentAt quota.Micros) bool {
	const roundTrips = 4
	w := c.region.w
	hasJustMoved := a.region != c.region && sentAt < c.region.knownDownAt+quota.Second
	return hasJustMoved && len(c.request.Descriptors) > 1 && roundTrips*w.longestRoundTrip() > w.chargeWait()
}

// hasUnsettledNeighbour reports whether another region has had a failure of its store shortly before some time or
// since, and the leader did not know it to be down.
func (r *region) hasUnsettledNeighbour(at quota.Micros) bool {
	return slices.ContainsFunc(r.w.regions, func(other *region) bool {
		if other == r || other.failedAt == 0 || other.isKnownDownSince(at) {
			return false
		}
		session := r.w.session(other)
		hasSession := session != nil && session.Incarnation == other.store.State(other.time()).Incarnation
		return !hasSession || other.failedAt+tolerance.CatchUpTakes > at
	})
}

// isKnownDownSince reports whether the region's store is down, and the leader has heard of this outage by some time.
func (r *region) isKnownDownSince(at quota.Micros) bool {
	return r.down && r.knownDownAt > r.downSince && r.knownDownAt <= at
}

// endsShortenedSleep reports whether the shares of a region with a session are about to wake, in a world that wakes
// them sooner than the product does.
func (w *World) endsShortenedSleep() bool {
	const soon = tolerance.WakesSoon
	if w.plan.Timing.WakeAfter >= quota.DefaultTiming().WakeAfter {
		return false
	}
	return slices.ContainsFunc(w.regions, func(r *region) bool {
		st := r.store.State(r.time())
		// The leader learns of a stored answer only with the next sync, for which a flap may leave no time.
		flapsFor := w.loop.Now() - r.steadyUntil
		hasFlappedLong := r.failedAt+soon > w.loop.Now() && flapsFor+soon >= quota.MicrosOf(w.plan.Timing.WakeAfter)
		return w.session(r) != nil && (st.Now+soon >= st.Wake || hasFlappedLong)
	})
}

// isPromised reports whether the promise covers a request that the customer sends now.
func (c *steadyCustomer) isPromised() bool {
	r := c.region
	wasActive := c.servedSince > 0 && c.servedSince+activeBefore <= r.downSince
	if c.asks != r && !r.isKnownDownSince(r.w.loop.Now()) {
		return false
	}
	return r.down && wasActive && !r.w.chargesOutlastWaits()
}

// chargesOutlastWaits reports whether a charge that goes to the leader, and on to another region, can take longer than
// a request waits.
func (w *World) chargesOutlastWaits() bool {
	log := w.plan.Faults.Log
	roundTrip := w.longestRoundTrip()
	longestCharge := roundTrip + max(roundTrip, 2*(log.Commit+log.CommitJitter))
	return storeWait+longestCharge > w.chargeWait()
}

func (w *World) longestRoundTrip() quota.Micros {
	network := w.plan.Faults.Network
	return 2 * (network.Delay + network.Jitter)
}

// chargeWait returns how long a request waits at least. That grows with the round trip.
func (w *World) chargeWait() quota.Micros {
	return min(shortestWait+8*w.plan.Faults.Network.Delay, longestWait)
}
