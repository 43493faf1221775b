package allowance

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// HandOver adds to a round what would be lost when the agent stops: its copies, its deferred settlements, and the
// in-memory usage that it cannot flush to the store. These go straight to the leader, and are resent with each round
// until it acknowledges them. During a shutdown, call it after each Begin.
func (c *Reporter) HandOver(now quota.Micros, r *Round) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.handed) == 0 {
		c.giveUpAbandoned(now, r.unreached)
		c.handed = c.takeUnflushed(c.linesToHandOver(r))
	}
	r.Handed = c.handed
	r.Deferred = usage.FirstDeferred(c.outbox.unacked) // there is no time for resendDeferredAfter
	c.askAboutInDoubt(r)
	c.CopyBuffer.makeDue(usage.All)
	c.CopyBuffer.Fill(now, &r.Request)
}

// linesToHandOver returns the lines whose in-memory entries go to the leader. A store that answers gets one round to
// take them, because the leader may be unreachable. If some remain, it refuses them or is too slow for a stop. The
// caller holds the lock.
func (c *Reporter) linesToHandOver(r *Round) usage.Set {
	if c.handsOverAll {
		return usage.All
	}
	return r.unreached
}

// giveUpAbandoned stops waiting for the store to say what the abandoned calls of some lines have charged, and refunds
// them. Calls whose budget was exhausted are checked with the leader first. The caller holds the lock.
func (c *Reporter) giveUpAbandoned(now quota.Micros, lines usage.Set) {
	c.inDoubt = slices.DeleteFunc(c.inDoubt, func(d inDoubtCall) bool {
		if linesOf(d.checks)&lines == 0 || d.cannotFit {
			return false
		}
		c.refundInDoubt(now, d.checks, nil)
		return true
	})
	c.abandoned = slices.DeleteFunc(c.abandoned, func(s abandonedCall) bool {
		if linesOf(s.Checks)&lines == 0 {
			return false
		}
		d := inDoubtCall{checks: s.Checks, cannotFit: s.wasExhausted && c.isStillExhausted(now, s.Checks)}
		if d.cannotFit && len(d.charges()) > 0 {
			c.inDoubt = append(c.inDoubt, d)
		} else {
			c.refundInDoubt(now, s.Checks, nil)
		}
		return true
	})
}

// trustExhaustedFor is how old the cached usage may be from which an agent concludes that a call was denied.
const trustExhaustedFor = 60 * quota.Second

// isExhausted reports whether recent cached usage shows too little left for a check. The caller holds the lock.
func (c *Reporter) isExhausted(now quota.Micros, a *usage.Check) bool {
	ce := c.Cache.find(a.Key)
	if a.IsUnchecked() || ce == nil || ce.hintAt == 0 || now-ce.hintAt > trustExhaustedFor {
		return false
	}
	hasReset := ce.ends != 0 && now >= ce.ends
	return !hasReset && a.Need > ce.termsOrZero().Total(a.Limit)-ce.used-ce.seen.tokens
}

// isStillExhausted reports whether the leader confirms that a call cannot have fitted its budget. Refunding such a call
// would cancel earlier usage: a customer who has spent their 1,000, and is denied 1,000 more, would pay nothing. The
// caller holds the lock.
func (c *Reporter) isStillExhausted(now quota.Micros, checks []usage.Check) bool {
	return slices.ContainsFunc(checks, func(a usage.Check) bool {
		if !c.isExhausted(now, &a) {
			return false
		}
		if a.LocalFirst {
			ce := c.Cache.find(a.Key)
			return ce.known && ce.usedFallback && ce.lookedUpAt == 0 && a.Need > ce.termsOrZero().Total(a.Limit)-ce.used
		}
		fromLeader := c.Outage.Lines.Lines[usage.ShardOf(a.Key)].Read(now, &a, 1)
		return !fromLeader.Unready && a.Need > fromLeader.Allowance
	})
}

// takeUnflushed removes and returns the in-memory entries of some lines, as many as fit into one request. The caller
// holds the lock.
func (c *Reporter) takeUnflushed(lines usage.Set) (all []usage.Batch) {
	o := &c.Outage
	bytes := 0
	for shard := range lines.Each() {
		l := &o.Lines.Lines[shard]
		for len(l.Open.Keys)+len(l.Sealed.Keys) > 0 && bytes < maxRequest/2 {
			b := o.Lines.Seal(usage.Only(shard), 0, c.newID())[0]
			l.endBatch()
			all = append(all, usage.Batch{Shard: shard, ID: b.ID, Entries: b.Entries})
			bytes += b.Bytes()
		}
	}
	return all
}

// SaveToStore reverses the abandoned calls and flushes the in-memory entries, without a round. It is the last step of a
// shutdown that has not reached the leader, so that another agent can report them. No round may be in progress.
func (c *Reporter) SaveToStore(ctx context.Context, now quota.Micros) error {
	_, undoErr := c.undo(ctx, now, usage.All)
	c.mu.Lock()
	c.giveUpAbandoned(now, usage.All) // otherwise such a call and its fallback could both be billed
	c.mu.Unlock()
	return errors.Join(undoErr, c.endOutage(ctx, now, usage.Set(c.Outage.active.Load())))
}

// Owed returns what would be lost if the agent exited now: the entries that only it may have, and the number of
// abandoned calls that are not reversed yet.
func (c *Reporter) Owed() (all []usage.Entry, abandoned int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range c.handed {
		all = append(all, b.Entries...)
	}
	for i := range c.Outage.Lines.Lines {
		l := &c.Outage.Lines.Lines[i]
		all = append(all, l.Sealed.List()...)
		all = append(all, l.Open.List()...)
		for _, unacked := range c.CopyBuffer.lines[i].unacked() {
			if unacked.Reverses != 0 {
				abandoned++
			} else {
				all = append(all, unacked.Entries...)
			}
		}
	}
	return all, abandoned + len(c.abandoned) + len(c.inDoubt)
}
