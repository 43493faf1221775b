package redisbucket

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// A call that was in flight when Redis restarted or failed over may have no receipt. Then Redis does not have its
// charges now. But it may have run the call, reported the charges, and lost both. In that case the line is behind the
// books, and the leader answers its next batch with a break (full resync). So if a later batch is booked without a
// break, the call has certainly billed nothing, and must not be refunded.

// recheckAfter is how long the requests of a call share one look at its lines.
const recheckAfter = 5 * time.Millisecond

// continuity follows the lines of a call, until each has had a batch booked that was sealed after the receipt was found
// missing.
type continuity struct {
	// pending has the lines that are not decided yet, and broken those that have had a break.
	pending, broken usage.Set
	// awaited is the serial number of each line's batch, or 0 before the first look.
	awaited   [usage.Shards]int64
	checkedAt time.Time
}

// proveUnbooked returns nil if no batch can have had these asks of the call, and otherwise an error of Stray.Charged.
// The caller holds the lock.
func (r *receipt) proveUnbooked(ctx context.Context, asks []usage.Check) error {
	hasWriteID := func(a usage.Check) bool { return !a.WriteID.IsZero() }
	if slices.ContainsFunc(asks, hasWriteID) { // the books reverse it exactly, and need not wait
		return allowance.ErrUnknown
	}
	c := &r.continuity
	if c.pending != 0 && time.Since(c.checkedAt) >= recheckAfter {
		if err := r.checkContinuity(ctx); err != nil {
			return err
		}
	}
	switch lines := linesOf(asks); {
	case lines&c.broken != 0:
		return allowance.ErrUnknown
	case lines&c.pending != 0:
		return allowance.ErrPending
	}
	return nil
}

// checkContinuity looks at all pending lines, in one call.
func (r *receipt) checkContinuity(ctx context.Context) error {
	c := &r.continuity
	b := r.store.budgets
	sc := r.store.scripts.budgetProgress
	words := []any{"evalsha", sc.sha, 2 + c.pending.Len(), b.line(r.partition).state, r.key}
	for shard := range c.pending.Each() {
		words = append(words, b.line(shard).head)
	}
	calls := []lineCall{{shard: r.partition, words: words}}
	if err := b.send(ctx, sc, brief, calls); err != nil {
		return err
	}
	const perLine = 3
	reply := calls[0].reply
	if len(reply) != perLine*c.pending.Len() {
		return misfit(sc.name)
	}
	c.checkedAt = time.Now()
	for shard := range c.pending.Each() {
		progress := cutFirst(&reply, perLine)
		open, _ := progress[0].(int64)
		booked, _ := progress[1].(int64)
		sinceBreak, _ := progress[2].(int64)
		switch {
		case quota.Micros(sinceBreak).Duration() <= time.Since(r.sentAt):
			c.broken |= usage.Only(shard)
			c.pending &^= usage.Only(shard)
		case c.awaited[shard] == 0:
			c.awaited[shard] = open
		case booked >= c.awaited[shard]:
			c.pending &^= usage.Only(shard)
		}
	}
	return nil
}
