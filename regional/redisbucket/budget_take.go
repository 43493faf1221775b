package redisbucket

import (
	"context"
	"fmt"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/regional/enforce"
)

// budgetLane is a lane for requests on budgets. Requests that arrive during a flush share the next one.
type budgetLane struct {
	lane                   // its queue stays empty
	takes, taken []*waiter // those that wait, and those of the flush under way
	calls        []*budgetCall
}

// budgetTake is what a waiter wants of budgets.
type budgetTake struct {
	asks []budget.Ask
	mode takeMode
}

type takeMode int

const (
	charging takeMode = iota
	judging           // nothing is charged
	undoing           // nobody waits for it, and a full lane takes it all the same
)

// maxBudgetAsks bounds the asks of a request. A script could not pass many more to one command.
const maxBudgetAsks = 2000

// Take implements budget.Store. It waits as a Patient take of buckets does.
func (b *budgetStore) Take(ctx context.Context, asks []budget.Ask) ([]budget.Verdict, error) {
	switch err := ctx.Err(); {
	case err != nil:
		return nil, fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, err)
	case len(asks) > maxBudgetAsks:
		return nil, fmt.Errorf("take in regional store: a request has %d budgets, and at most %d are possible", len(asks), maxBudgetAsks)
	case len(asks) == 0:
		return []budget.Verdict{}, nil
	}
	s, shard := b.s, budget.ShardOf(asks[0].Key)
	if s.cluster != nil && slices.ContainsFunc(asks[1:], func(a budget.Ask) bool { return budget.ShardOf(a.Key) != shard }) {
		return b.takeApart(ctx, asks)
	}
	l := &b.lanes[shard%len(b.lanes)]
	w, err := b.join(l, budgetTake{asks, charging})
	if err != nil {
		return nil, err
	}
	a := s.await(ctx, &l.lane, w, s.cfg.Budget, s.cfg.Patience-s.cfg.Budget)
	return a.verdicts, a.err
}

// join puts a request into a lane and makes sure that a flush will take it.
func (b *budgetStore) join(l *budgetLane, t budgetTake) (*waiter, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return nil, fmt.Errorf("take in regional store: %w: the store is closed", enforce.ErrStoreDown)
	case len(l.takes) >= maxWaiting && t.mode != undoing:
		b.s.metrics.failed("take", "queue_full")
		return nil, fmt.Errorf("take in regional store: %w: %d requests wait for it already", enforce.ErrStoreDown, maxWaiting)
	}
	w := b.s.waiters.Get().(*waiter)
	w.budgets, w.gone, w.sent = t, false, false
	l.takes = append(l.takes, w)
	if l.claimFlush(b.s) {
		go b.run(l) // ends when nobody waits any more
	}
	return w, nil
}

// run flushes until nobody waits.
func (b *budgetStore) run(l *budgetLane) {
	defer b.s.flushes.Done()
	for {
		l.yield()
		if !l.nextTakes() {
			return
		}
		b.flush(l)
		clear(l.taken)
	}
}

// nextTakes moves the requests that wait to taken. If there are none, the lane is idle.
func (l *budgetLane) nextTakes() (some bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.taken, l.takes = slices.DeleteFunc(l.takes, func(w *waiter) bool { return w.gone }), l.taken[:0]
	for _, w := range l.taken {
		w.sent = true
	}
	if l.busy = len(l.taken) > 0; l.busy {
		l.carried = len(l.taken)
	}
	return l.busy
}

// flush serves the taken requests in one round trip, and answers them.
func (b *budgetStore) flush(l *budgetLane) {
	s, sc, ctx := b.s, b.s.scripts.budgetTake, context.Background() // the waiters have their own deadlines
	calls, cmds := l.divide(), l.flusher.cmds[:0]
	for _, c := range calls {
		cmds = append(cmds, newInts(ctx, c.compose(b)))
	}
	s.metrics.takes.Add(float64(len(l.taken)))
	s.metrics.calls.Add(float64(len(calls)))
	var down error
	if c := s.cluster; c != nil {
		down = c.guard(ctx, "take", l.partition, func() error { return c.send(ctx, c.client, sc, cmds) })
	} else {
		down = s.guard(ctx, "take", func(c *redis.Client) error { return s.flush(ctx, c, sc, cmds) })
	}
	for i, c := range calls {
		switch reply, err := cmds[i].(ints).Result(); {
		case err != nil:
			c.fail(fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, s.explainLayout(err)))
		case len(reply) == 0 && down != nil:
			c.fail(down) // never sent
		case !c.fits(reply):
			c.fail(misfit("take"))
		default:
			c.answer(b, reply)
		}
	}
	clear(cmds)
	l.flusher.cmds = cmds
}

// divide puts the taken requests into calls.
func (l *budgetLane) divide() []*budgetCall {
	n := 0
	for _, w := range l.taken {
		if n > 0 && l.calls[n-1].add(w) {
			continue
		}
		if n == len(l.calls) {
			l.calls = append(l.calls, newBudgetCall())
		}
		l.calls[n].reset()
		l.calls[n].add(w)
		n++
	}
	return l.calls[:n]
}
