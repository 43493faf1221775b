package allowance

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Stray is an abandoned call of the store: its request has timed out, or was denied after all. Whatever it has charged
// must be refunded. For example, a call for 5 times out, the fallback admits and charges the request, and Redis then
// runs the call after all. Without the refund the customer would pay 10. A usage.FinalCost is the exception.
type Stray struct {
	// Checks are those of the call. They must not be modified.
	Checks []usage.Check
	// Charged returns what the call has added to the key of each check, or nil for nothing. It also fences the call: the
	// store will not execute it afterwards. That also holds with ErrUnknown. It is retried after any other error.
	Charged func(context.Context) ([]quota.Tokens, error)
	// IsMarked says that the call writes the mark of a settlement, and so is not refunded: see reporter_marked.go.
	IsMarked bool
	// inMemory is set if Reporter.TakeInMemory has made the charges, and not the store. It has the amount for each check.
	inMemory []quota.Tokens
}

// Errors of Stray.Charged. ErrPending means that the outcome is not known yet, and ErrUnknown that it never will be.
var (
	ErrPending = errors.New("the store may still answer the call")
	ErrUnknown = errors.New("the store does not know the outcome of the call")
)

// Charge returns the Stray for a call whose charges are known from its verdicts. It charges nothing itself.
func Charge(checks []usage.Check, verdicts []usage.Verdict) Stray {
	net := netCharges(checks, verdicts)
	return Stray{Checks: checks, Charged: func(context.Context) ([]quota.Tokens, error) { return net, nil }}
}

// ChargeInMemory is Charge for a call of Reporter.TakeInMemory.
func ChargeInMemory(checks []usage.Check, verdicts []usage.Verdict) Stray {
	s := Charge(checks, verdicts)
	s.inMemory = netCharges(checks, verdicts)
	return s
}

func netCharges(checks []usage.Check, verdicts []usage.Verdict) []quota.Tokens {
	net := make([]quota.Tokens, len(checks))
	for i := range checks {
		net[i] = verdicts[i].Net(&checks[i])
	}
	return net
}

// abandonedCall is a Stray that waits for a round.
type abandonedCall struct {
	Stray
	since quota.Micros
	// wasExhausted says that the agent expected a budget to deny the call.
	wasExhausted bool
}

const (
	// maxAbandoned bounds the queue. Further calls are refunded at once, as if their outcome were unknown.
	maxAbandoned = 1 << 16
	// StrayLife is for how long "nothing was charged" is a reliable answer about an abandoned call. A store must keep its
	// receipts for longer. It is still asked about an older call, because only that fences the call.
	StrayLife = 600 * quota.Second
)

// Undo queues an abandoned call. A later round refunds its charges in this agent's memory, and flushes that to the
// store. If the fallback has admitted the same request, one charge remains. Costs that were charged in memory need no
// round, and are refunded at once.
func (c *Reporter) Undo(now quota.Micros, s Stray) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.inMemory != nil && !slices.ContainsFunc(s.Checks, isRefundOrFinal) {
		c.refundInMemory(now, s.Checks, s.inMemory)
		return
	}
	c.CopyBuffer.abandon(s.Checks)
	if s.IsMarked {
		return
	}
	if len(c.abandoned) < maxAbandoned {
		wasExhausted := slices.ContainsFunc(s.Checks, func(a usage.Check) bool { return c.isExhausted(now, &a) })
		c.abandoned = append(c.abandoned, abandonedCall{s, now, wasExhausted})
	} else {
		c.refundInDoubt(now, s.Checks, nil)
	}
	c.requestRound(atOnce, linesOf(s.Checks))
}

func isRefundOrFinal(a usage.Check) bool { return a.Cost < 0 || a.Purpose == usage.FinalCost }

// refundInMemory takes back what TakeInMemory has charged, so that other requests can spend it. The caller holds the
// lock.
func (c *Reporter) refundInMemory(now quota.Micros, checks []usage.Check, net []quota.Tokens) {
	for i, tokens := range net {
		if a := &checks[i]; tokens != 0 {
			c.Outage.Lines.Lines[usage.ShardOf(a.Key)].Open.Add(now, a.Entry(-tokens), a.Expires)
		}
	}
	lines := linesOf(checks)
	c.Outage.active.Or(uint64(lines)) // a flush may have ended their outage meanwhile
	c.requestRound(atOnce, lines)
	c.Config.Undone(checks, net, true)
}

// undoNow reverses the abandoned calls of all lines, and flushes the refunds to the store.
func (c *Reporter) undoNow(ctx context.Context, now quota.Micros) error {
	toFlush, err := c.undo(ctx, now, usage.All)
	if err != nil {
		return err
	}
	return c.endOutage(ctx, now, toFlush)
}

// undo asks the store what the abandoned calls of the reached lines have charged, and refunds that in memory. It
// returns the lines to flush. At the first error it stops asking, and puts that call's lines into the fallback.
func (c *Reporter) undo(ctx context.Context, now quota.Micros, reached usage.Set) (toFlush usage.Set, failed error) {
	c.mu.Lock()
	all := c.abandoned
	c.abandoned = nil
	c.mu.Unlock()

	left := slices.DeleteFunc(all, func(s abandonedCall) bool {
		lines := linesOf(s.Checks)
		var net []quota.Tokens
		err := ErrPending
		if failed == nil && lines&reached == lines {
			net, err = s.Charged(ctx)
		}
		isOld := now-s.since >= StrayLife
		if isOld && err == nil && net == nil {
			err = ErrUnknown // its receipt may have expired
		}

		c.mu.Lock()
		defer c.mu.Unlock()
		switch {
		case err == nil:
			c.copyCharges(s.Checks, net)
			net = c.completeFinalCosts(now, s.Checks, net)
			c.reverseCharges(now, s.Checks, net, true)
		case errors.Is(err, ErrUnknown):
			c.leaveFinalCostsToBooks(s.Checks)
			c.queueInDoubt(now, s.Stray)
		case errors.Is(err, ErrPending):
			return false
		default:
			failed = err
			c.Outage.active.Or(uint64(lines))
			return false
		}
		toFlush |= lines
		return true
	})

	c.mu.Lock()
	defer c.mu.Unlock()
	c.abandoned = append(left, c.abandoned...)
	return toFlush, failed
}

// copyCharges keeps the copies of what an abandoned call has charged, because their refunds will have a write ID too.
// net is nil if it has charged nothing. The caller holds the lock.
func (c *Reporter) copyCharges(checks []usage.Check, net []quota.Tokens) {
	if net == nil {
		net = make([]quota.Tokens, len(checks))
	}
	for i := range checks {
		c.CopyBuffer.resolve(&checks[i], callAbandoned, net[i])
	}
}

// reverseCharges adds the negation of net to the in-memory entries, for the next flush. The caller holds the lock.
func (c *Reporter) reverseCharges(now quota.Micros, checks []usage.Check, net []quota.Tokens, certain bool) {
	for i, tokens := range net {
		if tokens == 0 {
			continue
		}
		a := &checks[i]
		shard := usage.ShardOf(checks[i].Key)
		if open := &c.Outage.Lines.Lines[shard].Open; a.IsRefund() && a.Until == 0 { // to cancel the fallback's refund
			open.putApart(now, usage.Entry{Key: a.Key, Net: -tokens, Made: a.Made})
		} else {
			change := open.Add(now, a.Entry(-tokens), a.Expires)
			c.cacheFlushed(now, a.Key, -change) // the call's charge in the store replaces the fallback's
		}
		c.Outage.active.Or(uint64(usage.Only(shard)))
	}
	c.Config.Undone(checks, net, certain)
}

// abandonedLines returns the lines that have unresolved abandoned calls. The caller holds the lock.
func (c *Reporter) abandonedLines() (lines usage.Set) {
	for _, s := range c.abandoned {
		lines |= linesOf(s.Checks)
	}
	for _, d := range c.inDoubt {
		lines |= linesOf(d.checks)
	}
	return lines
}

// A store that has lost its data cannot say what an abandoned call has charged. Usually the charge is lost, or was
// never made, and a refund would cancel other usage. But it may have been reported just before the loss. So the agent
// waits until a later batch of the line is booked, after which no earlier one can be, and asks the leader
// (planner_loss.go). It refunds the cost unless the leader confirms that no such charge was booked.

// inDoubtCall is an abandoned call whose outcome the store no longer knows.
type inDoubtCall struct {
	checks []usage.Check
	// after is the agent's last call of Seal when the outcome was found to be unknown.
	after sealNumber
	// cannotFit says that the agent stops, and that the call's budget is spent. So no later batch can have the call. The
	// leader is still asked about the earlier ones, because this very call may have spent a top-up.
	cannotFit bool
}

// queueInDoubt queues a call for the leader to check. If no check is traceable, or the queue is full, it refunds the
// call at once. The caller holds the lock.
func (c *Reporter) queueInDoubt(now quota.Micros, s Stray) {
	d := inDoubtCall{checks: s.Checks, after: c.progress.sealed}
	if len(d.charges()) == 0 || len(c.inDoubt) >= maxAbandoned {
		c.refundInDoubt(now, s.Checks, nil)
		return
	}
	c.inDoubt = append(c.inDoubt, d)
}

// charges returns Request.Doubts for the traceable checks.
func (d inDoubtCall) charges() (all []usage.Entry) {
	for _, a := range d.checks {
		if !a.IsTraceable() {
			continue
		}
		minCost := a.Cost
		if a.IsUnchecked() { // Most may have cut it
			minCost = 1
		}
		all = append(all, usage.Entry{Key: a.Key, Net: minCost, Made: a.Made})
	}
	return all
}

// askAboutInDoubt adds to a round the in-doubt calls whose lines have had a later batch booked. The caller holds the
// lock.
func (c *Reporter) askAboutInDoubt(r *Round) {
	r.Doubts = nil
	r.inDoubt = nil
	bytes := 0
	for _, d := range c.inDoubt {
		isEarly := func(a usage.Check) bool { return c.progress.of(a.Key).booked <= d.after }
		if len(r.Doubts) >= maxWants || bytes >= maxRequest/4 {
			return
		}
		if !d.cannotFit && slices.ContainsFunc(d.checks, isEarly) {
			continue
		}
		if r.inDoubt == nil {
			r.inDoubt = map[*usage.Check]int{}
		}
		r.inDoubt[&d.checks[0]] = len(r.Doubts)
		for _, e := range d.charges() {
			r.Doubts = append(r.Doubts, e)
			bytes += usage.KeyBytes(e.Key)
		}
	}
}

// resolveInDoubt ends the in-doubt calls that a round has asked about. unbooked is Response.Unbooked. The caller holds
// the lock.
func (c *Reporter) resolveInDoubt(now quota.Micros, r *Round, unbooked []bool) {
	c.inDoubt = slices.DeleteFunc(c.inDoubt, func(d inDoubtCall) bool {
		first, wasAsked := r.inDoubt[&d.checks[0]]
		if wasAsked {
			c.refundInDoubt(now, d.checks, unbooked[min(first, len(unbooked)):])
		}
		return wasAsked
	})
}

// refundInDoubt resolves unknown outcomes in the customer's favour: a cost is refunded as if it had been charged, and a
// refund is not reversed. unbooked is true for each traceable check that the leader knows was never booked, which gets
// no refund. It is empty without the leader's answer. A check with a write ID gets a reversal instead, which is exact.
// The caller holds the lock.
func (c *Reporter) refundInDoubt(now quota.Micros, checks []usage.Check, unbooked []bool) {
	net := make([]quota.Tokens, len(checks))
	for i, a := range checks {
		if a.Purpose == usage.FinalCost {
			c.waiveFinalCost(&a)
			continue
		}
		if c.CopyBuffer.reverse(&a) {
			continue
		}
		net[i] = max(0, a.Cost)
		if !a.IsTraceable() || len(unbooked) == 0 {
			continue
		}
		if unbooked[0] {
			net[i] = 0
		}
		unbooked = unbooked[1:]
	}
	c.reverseCharges(now, checks, net, false)
}

// When the store does not answer a call, the agent usually charges the request in memory, and refunds the call if that
// has run too. The invoice would be too high if that refund were lost. So a usage.FinalCost is not charged in
// memory, and the reporter completes the abandoned call instead:
//
//	it has run            nothing is left to do
//	it has not            the cost is charged in memory now
//	the store forgot it   the copy goes to the books, which charge it unless they have seen its write ID
//	it may yet run        an agent that cannot wait any longer waives the cost

// completeFinalCosts charges in memory the final costs that an abandoned call has not charged. net is the result of
// Stray.Charged. It returns the rest of net, which is to be refunded. The caller holds the lock.
func (c *Reporter) completeFinalCosts(now quota.Micros, checks []usage.Check, net []quota.Tokens) []quota.Tokens {
	toRefund := slices.Clone(net)
	for i := range checks {
		a := &checks[i]
		if a.Purpose != usage.FinalCost {
			continue
		}
		missing := a.Cost
		if net != nil {
			missing -= net[i]
			toRefund[i] = 0
		}
		if missing > 0 {
			c.addInMemory(now, a, missing)
		}
	}
	return toRefund
}

// leaveFinalCostsToBooks sends the copies of the final costs in a call that the store has forgotten, and will not run
// any more. The caller holds the lock.
func (c *Reporter) leaveFinalCostsToBooks(checks []usage.Check) {
	for i := range checks {
		if h := c.CopyBuffer.find(&checks[i], callAbandoned); h != nil && checks[i].Purpose == usage.FinalCost {
			h.state = writeUnacked
			c.CopyBuffer.makeDue(usage.Only(h.Shard))
		}
	}
}

// waiveFinalCost gives up a final cost whose outcome is unknown, unless it is left to the books. It is then billed only
// if the store runs its call. The caller holds the lock.
func (c *Reporter) waiveFinalCost(a *usage.Check) {
	if a.WriteID.IsZero() || c.CopyBuffer.find(a, callAbandoned) != nil {
		c.CopyBuffer.resolve(a, callAbandoned, 0)
		c.Config.Waived(1)
	}
}
