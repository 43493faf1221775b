package world

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file checks the promise Serving: while a region's store is down or slow and a leader answers, a client who sends
// single hits evenly, at half of a strict rate limit and with a timeout of a second, is not denied. Its customers are
// active before the outage, so they hold leases. It knows only the rules and their answers, and one denial breaks it.

const (
	servingTimeout = quota.Second
	// shortestWait and longestWait bound how long such a request waits for a charge, and storeWait for its store first.
	shortestWait, longestWait = 500 * millisecond, 900 * millisecond
	storeWait                 = longStoreTimeout
	// oneInOutlasted is how rare the charges must be that outlast this wait, as when the first payer's reply is lost.
	oneInOutlasted = 100
	// activeBefore is how long a customer must have been served before an outage that is judged.
	activeBefore = 2 * quota.Second
	// fastestCustomer bounds the cost of a run. Under a higher limit, only one of the two customers is played.
	fastestCustomer = 50 * millisecond
)

// steadyCustomer sends a single hit at each interval.
type steadyCustomer struct {
	region   *region
	request  enforce.Request
	name     string
	interval quota.Micros
	// hasNoSpare says that one of their limits is a window, or so small that its tally has only two hits.
	hasNoSpare bool
	// agent is the only one that the customer asks. If it is nil, they ask any.
	agent *agent
	// servedSince is when their first request was admitted, or 0. A denial by a working store sets it back: a limit that
	// is too small for its regions denies without any outage, and the agent repeats such a denial for a moment.
	servedSince quota.Micros
	// judged counts their requests under the promise, and outlasted those that were denied after their whole wait.
	judged, outlasted int
	// deniedAt is when the last of those was denied after a wait. The agent repeats that denial for up to a second.
	deniedAt quota.Micros
}

var _ = activity(draw.SteadyCustomers, (*World).beginSteadyCustomers)

// beginSteadyCustomers starts two customers in the first region: one who stays with an agent, and one who does not.
func (w *World) beginSteadyCustomers() {
	isPlain := func(k *key) bool { return k.Override.IsZero() && k.account == "" }
	first := slices.IndexFunc(w.keys, isPlain)
	if first < 0 {
		return
	}
	k := w.keys[first]
	interval, ok := w.halfOfLimits(k.rule.Limits)
	if !ok {
		return
	}
	r := w.regions[0]
	customers := []*steadyCustomer{{name: "sticky", agent: r.agents[0]}, {name: "roaming"}}
	if interval < fastestCustomer {
		customers = []*steadyCustomer{draw.OneOf(w.rand, customers...)}
	}
	for _, c := range customers {
		entries := slices.Clone(k.Entries)
		entries[len(entries)-1].Value = c.name
		c.region = r
		c.interval = interval
		hasWindow := slices.ContainsFunc(k.rule.Limits, func(l rules.Limit) bool { return isWindow(&l) })
		c.hasNoSpare = hasWindow || interval >= quota.Second
		c.request = enforce.Request{Domain: k.Domain, Hits: 1, Descriptors: []enforce.Descriptor{{Entries: entries}}}
		w.loop.After(w.between(0, interval/2), c.send)
	}
}

// halfOfLimits returns the time between two requests at half of the lowest of some limits. ok is false unless the
// promise holds for all of them.
func (w *World) halfOfLimits(limits []rules.Limit) (interval quota.Micros, ok bool) {
	for i := range limits {
		l := &limits[i]
		makesNoCharge := l.Shape || l.ColdStartWaitGiven && l.ColdStartWait < shortestWait.Duration()
		if !w.isApprovable(l) || makesNoCharge || l.Burst < 2*quota.Token {
			return 0, false
		}
		refill, _ := steady(l, l.Capacity).TimeTo(0, 2*quota.Token)
		interval = max(interval, refill)
	}
	return interval, true
}

// send makes one request, and schedules the next.
func (c *steadyCustomer) send() {
	r := c.region
	w := r.w
	if w.healed {
		return
	}
	w.loop.After(c.interval, c.send)
	a := c.agent
	if a == nil {
		a = r.anyAgent(w.rand)
	}
	sentAt := w.loop.Now()
	isJudged := c.isPromised() && a.renewed != 0 // an agent that has just started has no leader yet
	storeWorks := !r.down
	call := a.newCaller(c.request)
	call.ctx = deadline{context.Background(), w, sentAt + servingTimeout}
	call.done = func(d enforce.Decision, ok bool) {
		isServed := ok && !d.Over
		if isServed && c.servedSince == 0 {
			c.servedSince = sentAt
		}
		if !isServed && storeWorks && !r.down {
			c.servedSince = 0
			w.count("denials of steady customers while their store works")
		}
		if isJudged && !w.hasOutageException() {
			c.judge(a, sentAt, isServed)
		}
	}
	a.accept(call)
}

// judge takes the answer to a request under the promise.
func (c *steadyCustomer) judge(a *agent, sentAt quota.Micros, isServed bool) {
	w := c.region.w
	w.count("requests that the promise Serving judges")
	c.judged++
	took := w.loop.Now() - sentAt
	if isServed {
		return
	}
	switch {
	case took == 0 && c.deniedAt > 0 && sentAt-c.deniedAt < min(c.interval, quota.Second):
		w.count("denials of steady customers that repeat another")
	case c.region.hasFailedNeighbour(sentAt):
		w.count("denials of steady customers while the stores of two regions fail")
	case c.hasNoSpare && took > 0 && w.plan.Faults.Network.Duplicate > 0: // no real stream repeats a charge or a report
		w.count("denials of steady customers whose limit is charged for repeated messages")
	case w.endsShortenedSleep():
		w.count("denials of steady customers at the end of a shortened sleep of shares")
	case took >= shortestWait && c.outlasted <= c.judged/oneInOutlasted:
		c.outlasted++
		w.count("charges of steady customers that outlast their wait")
	default:
		w.violate("Serving", "%s denies the customer %q at half of their limit, %v into an outage, after %v",
			a.name, c.name, (sentAt - c.region.downSince).Duration(), took.Duration())
	}
	if took > 0 {
		c.deniedAt = w.loop.Now()
	}
}

// hasFailedNeighbour reports whether another region's store has failed too, shortly before some time or since. The
// promise is about one region's. The other may hold the customer's tokens, and pays for nobody until it has a session,
// and has caught up.
func (r *region) hasFailedNeighbour(at quota.Micros) bool {
	const catchUp = 3 * quota.Second
	return slices.ContainsFunc(r.w.regions, func(other *region) bool {
		if other == r || other.failedAt == 0 {
			return false
		}
		session := r.w.session(other)
		hasSession := session != nil && session.Incarnation == other.store.State(other.time()).Incarnation
		return !hasSession || other.failedAt+catchUp > at
	})
}

// endsShortenedSleep reports whether the shares of a region with a session are about to wake, in a world that wakes
// them sooner than the product does. No pool pays then. With the product's timing, that session has ended before.
func (w *World) endsShortenedSleep() bool {
	const soon = 5 * quota.Second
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
	return r.down && wasActive && !r.w.chargesOutlastWaits()
}

// chargesOutlastWaits reports whether a charge that goes to the leader, and on to another region, can take longer than
// a request waits. That wait grows with the round trip.
func (w *World) chargesOutlastWaits() bool {
	network, log := w.plan.Faults.Network, w.plan.Faults.Log
	roundTrip := 2 * (network.Delay + network.Jitter)
	longestCharge := roundTrip + max(roundTrip, 2*(log.Commit+log.CommitJitter))
	return storeWait+longestCharge > min(shortestWait+8*network.Delay, longestWait)
}
