package redisbucket

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// flush is flusher.flush for a partition of a cluster. Refunds go before requests.
func (c *clustered) flush(f *flusher, p int, groups []*group, refunds []refund) {
	ctx := context.Background() // the waiters have their own deadlines
	back := c.refundCalls(ctx, p, refunds)
	f.cmds, f.sent = f.cmds[:0], f.sent[:0]
	requests := 0
	for _, call := range f.divide(groups) {
		v, err := c.current(call.incarnation)
		if err != nil {
			call.fail(fmt.Errorf("take in regional store: %w", err))
			continue
		}
		call.to = target{
			state: c.parts[p].stateKey, bucket: keyName{head: c.parts[p].bucket},
			incarnation: v.parts[p].incarnation, later: v.parts[p].high, region: v.incarnation,
		}
		call.compose(c.s)
		f.cmds = append(f.cmds, newInts(ctx, call.args))
		f.sent = append(f.sent, call)
		requests += call.requests
	}
	if len(back)+len(f.cmds) == 0 {
		return
	}
	down := c.guard(ctx, "take", p, func() error {
		// In two steps: in one pipeline the order could change, if the node lacks one of the scripts.
		if err := c.send(ctx, c.client, c.s.scripts.refund, back); err != nil {
			return err
		}
		return c.sendTakes(ctx, p, f.cmds)
	})
	for _, cmd := range back {
		if err := cmd.Err(); err != nil {
			c.s.metrics.failed("refund", reason(err))
		}
	}
	if len(f.sent) > 0 {
		c.s.metrics.takes.Add(float64(requests))
		c.s.metrics.calls.Add(float64(len(f.sent)))
	}
	deliver(f.sent, f.cmds, down)
	clear(f.sent)
	clear(f.cmds)
}

// send sends calls of one script in one flush to each node. Calls that met a node without the script
// are sent again. It returns the first failure. watched are the partitions that need a witness of the calls.
func (c *clustered) send(ctx context.Context, client *redis.ClusterClient, sc *script, cmds []redis.Cmder, watched ...int) error {
	flush := func(try attempt, cmds []redis.Cmder) {
		if len(cmds) > 0 {
			_ = c.s.pipeline(ctx, client, try, watched, cmds) // each command has its own error
		}
	}
	flush(firstTry, cmds)
	var again []redis.Cmder
	for i, cmd := range cmds {
		if noScript(cmd.Err()) {
			cmds[i] = newInts(ctx, append([]any{"eval", sc.source}, cmd.Args()[2:]...))
			again = append(again, cmds[i])
		}
	}
	flush(afterNoScript, again)
	for _, cmd := range cmds {
		if err := cmd.Err(); err != nil {
			return err
		}
	}
	return nil
}
