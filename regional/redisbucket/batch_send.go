package redisbucket

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/regional/enforce"
)

// maxCallBuckets bounds the buckets of one script call, unless one group has more. The server does
// nothing else during a call: here for about 0.5 ms.
const maxCallBuckets = 100

// flusher makes the script calls of a flush and hands out their replies. It uses its memory again
// for the next flush.
type flusher struct {
	calls []*call
	sent  []*call // the calls that were sent; only for a cluster
	cmds  []redis.Cmder
}

// flush serves groups in one round trip and answers all waiters.
func (f *flusher) flush(s *Store, groups []*group) {
	calls := f.divide(groups)
	if len(calls) == 0 {
		return
	}
	ctx := context.Background() // the waiters have their own deadlines
	f.cmds = f.cmds[:0]
	n, requests := s.names(), 0
	for _, c := range calls {
		c.to = target{state: n.state, bucket: n.bucket, incarnation: c.incarnation}
		c.compose(s)
		f.cmds = append(f.cmds, newInts(ctx, c.args))
		requests += c.requests
	}
	s.metrics.takes.Add(float64(requests))
	s.metrics.calls.Add(float64(len(calls)))
	down := s.guard(ctx, "take", func(c *redis.Client) error { return s.flush(ctx, c, s.scripts.take, f.cmds, 0) })
	deliver(calls, f.cmds, down)
	clear(f.cmds)
}

// deliver gives the replies of calls to their waiters; down is the error if none was sent.
func deliver(calls []*call, cmds []redis.Cmder, down error) {
	for i, c := range calls {
		reply, err := cmds[i].(ints).Result()
		switch {
		case err != nil && elsewhere(err):
			c.fail(fmt.Errorf("take in regional store: %w: %w", enforce.ErrStale, errElsewhere))
		case err != nil:
			c.fail(fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, err))
		case len(reply) == 0 && down != nil:
			c.fail(down) // never sent
		case len(reply) == 1 && reply[0] == 0:
			c.fail(fmt.Errorf("take in regional store: %w", enforce.ErrStale))
		default:
			if !c.answer(reply) {
				c.fail(fmt.Errorf("take in regional store: reply of %d numbers does not fit: %w", len(reply), enforce.ErrStoreDown))
			}
		}
	}
}

// divide puts groups into calls, in their order.
func (f *flusher) divide(groups []*group) []*call {
	n := 0
	var c *call
	for _, g := range groups {
		if len(g.waiters) == 0 {
			continue // all callers have given up
		}
		if c == nil || !c.add(g) {
			if n == len(f.calls) {
				f.calls = append(f.calls, new(call))
			}
			c = f.calls[n]
			n++
			c.begin(g)
		}
	}
	return f.calls[:n]
}

// flush sends cmds, all calls of one script, in one pipeline. Calls that met a server without the
// script are sent again. watched is the one partition 0 if the calls need a witness.
func (s *Store) flush(ctx context.Context, c *redis.Client, sc *script, cmds []redis.Cmder, watched ...int) error {
	err := s.pipeline(ctx, c, firstTry, watched, cmds)
	if err == nil {
		return nil
	}
	keepAnswers(cmds)
	if !noScript(err) {
		return err
	}
	var again []redis.Cmder
	for i, cmd := range cmds {
		if noScript(cmd.Err()) {
			words := cmd.Args()
			if len(again) == 0 { // SCRIPT LOAD has no key, so a proxy may refuse it, or send it to another shard
				words = append([]any{"eval", sc.source}, words[2:]...)
			}
			cmds[i] = newInts(ctx, words)
			again = append(again, cmds[i])
		}
	}
	if err = s.pipeline(ctx, c, afterNoScript, watched, again); err != nil {
		keepAnswers(again)
	}
	return err
}

// keepAnswers clears the errors of commands that were answered. When a pipeline breaks off, go-redis
// sets the error on all of them. The last answer may be incomplete, so its error stays.
func keepAnswers(cmds []redis.Cmder) {
	cut := true
	for i := len(cmds) - 1; i >= 0; i-- {
		if cmd := cmds[i].(ints); len(cmd.Val()) > 0 {
			if !cut {
				cmd.SetErr(nil)
			}
			cut = false
		}
	}
}
