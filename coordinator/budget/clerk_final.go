package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// When the store does not answer a call, the agent usually charges the request in memory, and refunds the call if that
// has run too. A meter of final costs would be too high if that refund were lost. So its cost (Ask.Final) is not
// charged in memory, and the clerk completes the abandoned call instead:
//
//	it has run            nothing is left to do
//	it has not            the cost is charged in memory now
//	the store forgot it   the copy goes to the books, which charge it unless they have seen its ticket
//	it may yet run        an agent that cannot wait any longer waives the cost

// completeFinalCosts charges in memory the final costs that an abandoned call has not charged. net is the result of
// Stray.Charged. It returns the rest of net, which is to be refunded. The caller holds the lock.
func (c *Clerk) completeFinalCosts(now quota.Micros, asks []Ask, net []quota.Tokens) []quota.Tokens {
	toRefund := slices.Clone(net)
	for i := range asks {
		a := &asks[i]
		if !a.Final {
			continue
		}
		missing := a.Cost
		if net != nil {
			missing -= net[i]
			toRefund[i] = 0
		}
		if missing > 0 {
			shard := ShardOf(a.Key)
			c.outage.lines.lines[shard].open.add(now, a.Entry(missing), a.Expires)
			c.outage.active.Or(uint64(Only(shard)))
		}
	}
	return toRefund
}

// leaveFinalCostsToBooks sends the copies of the final costs in a call that the store has forgotten, and will not run
// any more. The caller holds the lock.
func (c *Clerk) leaveFinalCostsToBooks(asks []Ask) {
	for i := range asks {
		if h := c.copies.find(&asks[i], callAbandoned); h != nil && asks[i].Final {
			h.state = writeUnacked
			c.copies.makeDue(Only(h.Shard))
		}
	}
}

// waiveFinalCost gives up a final cost whose outcome is unknown, unless it is left to the books. It is then billed only
// if the store runs its call. The caller holds the lock.
func (c *Clerk) waiveFinalCost(a *Ask) {
	if a.Ticket.IsZero() || c.copies.find(a, callAbandoned) != nil {
		c.copies.resolve(a, callAbandoned, 0)
		c.cfg.Waived(1)
	}
}
