package budget

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// HandOver adds to a round what would be lost when the agent stops: its copies, its deferred settlements, and the
// in-memory usage that it cannot flush to the store. These go straight to the leader, and are resent with each round
// until it acknowledges them. During a shutdown, call it after each Begin.
func (c *Clerk) HandOver(now quota.Micros, r *Round) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.handed) == 0 {
		c.giveUpAbandoned(now, r.unreached)
		c.handed = c.takeUnflushed(c.linesToHandOver(r))
	}
	r.Handed = c.handed
	r.Deferred = firstDeferred(c.outbox.unacked) // there is no time for resendDeferredAfter
	c.askAboutInDoubt(r)
	c.copies.makeDue(All)
	c.copies.fill(now, &r.Request)
}

// linesToHandOver returns the lines whose in-memory entries go to the leader. A store that answers gets one round to
// take them, because the leader may be unreachable. If some remain, it refuses them or is too slow for a stop. The
// caller holds the lock.
func (c *Clerk) linesToHandOver(r *Round) Set {
	if c.handsOverAll {
		return All
	}
	return r.unreached
}

// giveUpAbandoned stops waiting for the store to say what the abandoned calls of some lines have charged, and refunds
// them. Calls whose budget was exhausted are checked with the leader first. The caller holds the lock.
func (c *Clerk) giveUpAbandoned(now quota.Micros, lines Set) {
	c.inDoubt = slices.DeleteFunc(c.inDoubt, func(d inDoubtCall) bool {
		if linesOf(d.asks)&lines == 0 || d.cannotFit {
			return false
		}
		c.refundInDoubt(now, d.asks, nil)
		return true
	})
	c.abandoned = slices.DeleteFunc(c.abandoned, func(s abandonedCall) bool {
		if linesOf(s.Asks)&lines == 0 {
			return false
		}
		d := inDoubtCall{asks: s.Asks, cannotFit: s.wasExhausted && c.isStillExhausted(now, s.Asks)}
		if d.cannotFit && len(d.charges()) > 0 {
			c.inDoubt = append(c.inDoubt, d)
		} else {
			c.refundInDoubt(now, s.Asks, nil)
		}
		return true
	})
}

// trustExhaustedFor is how old the cached usage may be from which an agent concludes that a call was denied.
const trustExhaustedFor = 60 * quota.Second

// isExhausted reports whether recent cached usage shows too little left for an ask. The caller holds the lock.
func (c *Clerk) isExhausted(now quota.Micros, a *Ask) bool {
	ce := c.cache.find(a.Key)
	if a.isUnchecked() || ce == nil || ce.hintAt == 0 || now-ce.hintAt > trustExhaustedFor {
		return false
	}
	hasReset := ce.ends != 0 && now >= ce.ends
	return !hasReset && a.Need > ce.termsOrZero().Total(a.Limit)-ce.used-ce.seen.tokens
}

// isStillExhausted reports whether the leader confirms that a call cannot have fitted its budget. Refunding such a call
// would cancel earlier usage: a customer who has spent their 1,000, and is denied 1,000 more, would pay nothing. The
// caller holds the lock.
func (c *Clerk) isStillExhausted(now quota.Micros, asks []Ask) bool {
	return slices.ContainsFunc(asks, func(a Ask) bool {
		if !c.isExhausted(now, &a) {
			return false
		}
		if a.LocalFirst {
			ce := c.cache.find(a.Key)
			return ce.known && ce.usedFallback && ce.lookedUpAt == 0 && a.Need > ce.termsOrZero().Total(a.Limit)-ce.used
		}
		fromLeader := c.outage.lines.lines[ShardOf(a.Key)].read(now, &a, 1)
		return !fromLeader.Unready && a.Need > fromLeader.Allowance
	})
}

// takeUnflushed removes and returns the in-memory entries of some lines, as many as fit into one request. The caller
// holds the lock.
func (c *Clerk) takeUnflushed(lines Set) (all []Batch) {
	o := &c.outage
	bytes := 0
	for shard := range lines.Each() {
		l := &o.lines.lines[shard]
		for len(l.open.keys)+len(l.sealed.keys) > 0 && bytes < maxRequest/2 {
			b := o.lines.Seal(Only(shard), 0, c.newID())[0]
			l.endBatch()
			all = append(all, Batch{Shard: shard, ID: b.ID, Entries: b.Entries})
			bytes += b.bytes()
		}
	}
	return all
}

// SaveToStore reverses the abandoned calls and flushes the in-memory entries, without a round. It is the last step of a
// shutdown that has not reached the leader, so that another agent can report them. No round may be in progress.
func (c *Clerk) SaveToStore(ctx context.Context, now quota.Micros) error {
	_, undoErr := c.undo(ctx, now, All)
	c.mu.Lock()
	c.giveUpAbandoned(now, All) // otherwise such a call and its fallback could both be billed
	c.mu.Unlock()
	return errors.Join(undoErr, c.endOutage(ctx, now, Set(c.outage.active.Load())))
}

// Owed returns what would be lost if the agent exited now: the entries that only it may have, and the number of
// abandoned calls that are not reversed yet.
func (c *Clerk) Owed() (all []Entry, abandoned int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range c.handed {
		all = append(all, b.Entries...)
	}
	for i := range c.outage.lines.lines {
		l := &c.outage.lines.lines[i]
		all = append(all, l.sealed.list()...)
		all = append(all, l.open.list()...)
		for _, unacked := range c.copies.lines[i].unacked() {
			if unacked.Reverses != 0 {
				abandoned++
			} else {
				all = append(all, unacked.Entries...)
			}
		}
	}
	return all, abandoned + len(c.abandoned) + len(c.inDoubt)
}
