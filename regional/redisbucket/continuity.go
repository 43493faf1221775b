package redisbucket

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// A call that was in flight when Redis restarted or failed over may have no receipt. Then Redis does not have its
// charges now. But it may have run the call, reported the charges, and lost both. In that case the line is behind the
// books, and the leader answers its next batch with a break (full resync). So if a later batch is booked without a
// break, the call has certainly billed nothing, and must not be refunded.

// recheckAfter is how long the requests of a call share an undecided continuityCheck.
const recheckAfter = 5 * time.Millisecond

// continuityCheck follows one line until a batch is booked that was sealed after the receipt was found missing.
type continuityCheck struct {
	// awaited is the serial number of that batch, or 0 before the first look.
	awaited   int64
	checkedAt time.Time
	// result is nil if the line has had no break, and otherwise budget.ErrPending or budget.ErrUnknown.
	result error
}

// proveUnbooked returns nil if no batch can have had the asks of the call, and otherwise an error of Stray.Charged. The
// caller holds the lock.
func (r *receipt) proveUnbooked(ctx context.Context, asks []budget.Ask) error {
	if r.continuity == nil {
		r.continuity = map[int]*continuityCheck{}
	}
	for i := range asks {
		if !asks[i].Ticket.IsZero() { // the books reverse it exactly, and need not wait
			return budget.ErrUnknown
		}
		shard := budget.ShardOf(asks[i].Key)
		if r.continuity[shard] == nil {
			r.continuity[shard] = &continuityCheck{result: budget.ErrPending}
		}
		if err := r.checkContinuity(ctx, shard); err != nil {
			return err
		}
	}
	return nil
}

func (r *receipt) checkContinuity(ctx context.Context, shard int) error {
	c := r.continuity[shard]
	if !errors.Is(c.result, budget.ErrPending) || time.Since(c.checkedAt) < recheckAfter {
		return c.result
	}
	p, err := r.store.budgets.progressOf(ctx, shard)
	if err != nil {
		return err
	}
	c.checkedAt = time.Now()
	switch {
	case p.sinceBreak <= time.Since(r.sentAt):
		c.result = budget.ErrUnknown
	case c.awaited == 0:
		c.awaited = p.open
	case p.booked >= c.awaited:
		c.result = nil
	}
	return c.result
}

// lineProgress is the reply of budget_progress.lua.
type lineProgress struct {
	open, booked int64 // serial numbers of batches
	sinceBreak   time.Duration
}

func (b *budgetStore) progressOf(ctx context.Context, shard int) (p lineProgress, err error) {
	sc := b.s.scripts.budgetProgress
	calls := []lineCall{b.newCall(sc, shard, nil, nil)}
	if err := b.send(ctx, sc, brief, calls); err != nil {
		return p, err
	}
	reply := calls[0].reply
	if len(reply) != 3 {
		return p, misfit(sc.name)
	}
	p.open, _ = reply[0].(int64)
	p.booked, _ = reply[1].(int64)
	sinceBreak, _ := reply[2].(int64)
	p.sinceBreak = quota.Micros(sinceBreak).Duration()
	return p, nil
}
