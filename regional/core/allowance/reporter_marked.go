package allowance

import (
	"context"
	"errors"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A call that writes the mark of a settlement is never refunded, because its mark stops every later attempt. If it has
// no answer, Undo only keeps its write IDs. Package settle then finds out what became of it, before it tries again:
//
//	it has run            its copies stay, as after an answer
//	it has not            its write IDs are released
//	the store forgot it   so the mark is lost too. The books reverse the call if they have booked it

// ResolveMarked ends a Stray with IsMarked, and reports whether the store has run it. After an error, call it again, or
// ReleaseMarked.
func (c *Reporter) ResolveMarked(ctx context.Context, now quota.Micros, s Stray) (hasRun bool, err error) {
	net, err := s.Charged(ctx)
	isForgotten := errors.Is(err, ErrUnknown)
	if err != nil && !isForgotten {
		return false, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.requestRound(atOnce, linesOf(s.Checks))
	if isForgotten {
		c.refundInDoubt(now, s.Checks, nil)
		return false, nil
	}
	c.copyCharges(s.Checks, net)
	for i, charged := range net {
		if a := &s.Checks[i]; charged != a.Cost { // its line had no table, or no space
			c.addInMemory(now, a, a.Cost-charged)
		}
	}
	return net != nil, nil
}

// ReleaseMarked gives up a Stray with IsMarked, whose outcome stays unknown. The next attempt goes by the mark.
func (c *Reporter) ReleaseMarked(s Stray) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copyCharges(s.Checks, nil)
}

// addInMemory adds an amount for a check to the entries of the next flush. The caller holds the lock.
func (c *Reporter) addInMemory(now quota.Micros, a *usage.Check, amount quota.Tokens) {
	shard := usage.ShardOf(a.Key)
	c.Outage.Lines.Lines[shard].Open.Add(now, a.Entry(amount), a.Expires)
	c.Outage.active.Or(uint64(usage.Only(shard)))
}
