package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A store that has lost its data cannot say what an abandoned call has charged. Usually the charge is lost, or was
// never made, and a refund would cancel other usage. But it may have been reported just before the loss. So the agent
// waits until a later batch of the line is booked, after which no earlier one can be, and asks the leader
// (planner_journal.go). It refunds the cost unless the leader confirms that no such charge was booked.

// inDoubtCall is an abandoned call whose outcome the store no longer knows.
type inDoubtCall struct {
	asks []Ask
	// after is the agent's last call of Seal when the outcome was found to be unknown.
	after sealNumber
	// cannotFit says that the agent stops, and that the call's budget is spent. So no later batch can have the call. The
	// leader is still asked about the earlier ones, because this very call may have spent a top-up.
	cannotFit bool
}

// isTraceable reports whether the leader can search its recent bookings for an ask's charge, which it does by request
// time. A settlement leaves no such time. But it is charged again in memory, so refunding it cancels only that. An ask
// with a ticket needs no tracing.
func (a *Ask) isTraceable() bool { return a.Ticket.IsZero() && a.Entry(a.Cost).Latest != 0 }

// queueInDoubt queues a call for the leader to check. If no ask is traceable, or the queue is full, it refunds the call
// at once. The caller holds the lock.
func (c *Clerk) queueInDoubt(now quota.Micros, s Stray) {
	d := inDoubtCall{asks: s.Asks, after: c.progress.sealed}
	if len(d.charges()) == 0 || len(c.inDoubt) >= maxAbandoned {
		c.refundInDoubt(now, s.Asks, nil)
		return
	}
	c.inDoubt = append(c.inDoubt, d)
}

// charges returns Request.Doubts for the traceable asks.
func (d inDoubtCall) charges() (all []Entry) {
	for _, a := range d.asks {
		if !a.isTraceable() {
			continue
		}
		minCost := a.Cost
		if a.isUnchecked() { // Most may have cut it
			minCost = 1
		}
		all = append(all, Entry{Key: a.Key, Net: minCost, Made: a.Made})
	}
	return all
}

// askAboutInDoubt adds to a round the in-doubt calls whose lines have had a later batch booked. The caller holds the
// lock.
func (c *Clerk) askAboutInDoubt(r *Round) {
	r.Doubts = nil
	r.inDoubt = nil
	bytes := 0
	for _, d := range c.inDoubt {
		isEarly := func(a Ask) bool { return c.progress.of(a.Key).booked <= d.after }
		if len(r.Doubts) >= maxWants || bytes >= maxRequest/4 {
			return
		}
		if !d.cannotFit && slices.ContainsFunc(d.asks, isEarly) {
			continue
		}
		if r.inDoubt == nil {
			r.inDoubt = map[*Ask]int{}
		}
		r.inDoubt[&d.asks[0]] = len(r.Doubts)
		for _, e := range d.charges() {
			r.Doubts = append(r.Doubts, e)
			bytes += keyBytes(e.Key)
		}
	}
}

// resolveInDoubt ends the in-doubt calls that a round has asked about. unbooked is Response.Unbooked. The caller holds
// the lock.
func (c *Clerk) resolveInDoubt(now quota.Micros, r *Round, unbooked []bool) {
	c.inDoubt = slices.DeleteFunc(c.inDoubt, func(d inDoubtCall) bool {
		first, wasAsked := r.inDoubt[&d.asks[0]]
		if wasAsked {
			c.refundInDoubt(now, d.asks, unbooked[min(first, len(unbooked)):])
		}
		return wasAsked
	})
}

// refundInDoubt resolves unknown outcomes in the customer's favour: a cost is refunded as if it had been charged, and a
// refund is not reversed. unbooked is true for each traceable ask that the leader knows was never booked, which gets no
// refund. It is empty without the leader's answer. An ask with a ticket gets a reversal instead, which is exact. The
// caller holds the lock.
func (c *Clerk) refundInDoubt(now quota.Micros, asks []Ask, unbooked []bool) {
	net := make([]quota.Tokens, len(asks))
	for i, a := range asks {
		if a.Final {
			c.waiveFinalCost(&a)
			continue
		}
		if c.copies.reverse(&a) {
			continue
		}
		net[i] = max(0, a.Cost)
		if !a.isTraceable() || len(unbooked) == 0 {
			continue
		}
		if unbooked[0] {
			net[i] = 0
		}
		unbooked = unbooked[1:]
	}
	c.reverseCharges(now, asks, net, false)
}
