package redisbucket

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/sony/gobreaker/v2"
)

// laneOf returns the lane of a partition: in a cluster that of its node, as far as the last check knows.
func (s *Store) laneOf(p int) *lane {
	if s.cluster == nil {
		return &s.lanes[0]
	}
	return &s.lanes[s.cluster.parts[p].lane.Load()]
}

// followSlots gives the partitions of each node one lane, which is that of the first of them. The client finds the node
// of each call by itself, so a lane that is out of date only lets requests wait for a second node.
func (c *clustered) followSlots(ctx context.Context) {
	lanes := map[string]int{} // by the address of the node
	for p := range c.parts {
		node, err := c.client.MasterForKey(ctx, c.parts[p].stateKey)
		if err != nil {
			return
		}
		address := node.Options().Addr
		if _, ok := lanes[address]; !ok {
			lanes[address] = p
		}
		c.parts[p].lane.Store(int32(lanes[address]))
	}
}

// sendCalls is Store.sendCalls for a cluster. Each partition has its own breaker, so that one whose slot is on two
// nodes does not stop the others.
func (c *clustered) sendCalls(ctx context.Context, op string, partitions []int, cmds []redis.Cmder) {
	began := time.Now()
	c.sendOpen(ctx, partitions, cmds, func(redis.Cmder) bool { return true })
	// Calls that find their partition on a node where it has not arrived yet have done nothing. They are sent again after
	// a check, so that a move denies nobody.
	hasMoved := func(cmd redis.Cmder) bool { return notArrived(cmd.Err()) }
	if slices.ContainsFunc(cmds, hasMoved) && c.checkAfter(ctx, time.Now()) == nil {
		c.sendOpen(ctx, partitions, cmds, hasMoved)
	}

	var failed error
	for i, cmd := range cmds {
		err := cmd.Err()
		if errors.Is(err, gobreaker.ErrOpenState) {
			failed = err
			continue
		}
		if elsewhere(err) { // that is an answer
			err = nil
		}
		if err != nil {
			failed = err
		}
		if !slices.Contains(partitions[:i], partitions[i]) {
			_, _ = c.parts[partitions[i]].breaker.Execute(func() (struct{}, error) { return struct{}{}, err })
		}
	}
	if failed == nil {
		c.s.metrics.seconds.WithLabelValues(op).Observe(time.Since(began).Seconds())
		return
	}
	if unreachable(failed) || redirected(failed) {
		c.client.ReloadState(ctx)
	}
	_ = c.s.failure(op, failed) // it counts the failure; each call has its own error
}

// sendOpen sends some of cmds in one round trip, unless the breaker of their partition is open.
func (c *clustered) sendOpen(ctx context.Context, partitions []int, cmds []redis.Cmder, wanted func(redis.Cmder) bool) {
	sent := make([]redis.Cmder, 0, len(cmds))
	places := make([]int, 0, len(cmds))
	var watched []int
	for i, cmd := range cmds {
		p := partitions[i]
		switch {
		case !wanted(cmd):
		case c.s.tripped.Load() > 0 && c.parts[p].breaker.State() == gobreaker.StateOpen:
			cmd.SetErr(gobreaker.ErrOpenState)
		default:
			cmd.SetErr(nil)
			sent = append(sent, cmd)
			places = append(places, i)
			if c.s.witness.needed.Load() && !slices.Contains(watched, p) {
				watched = append(watched, p)
			}
		}
	}
	_ = c.send(ctx, c.client, c.s.scripts.take, sent, watched...) // each call has its own error
	for j, i := range places {
		cmds[i] = sent[j]
	}
}

// send sends calls in one flush to each node. Calls that met a node without their script are sent again. sc is the
// script of all that are no takes or refunds. It returns the first failure. watched are the partitions that need a
// witness of the calls.
func (c *clustered) send(
	ctx context.Context, client *redis.ClusterClient, sc *script, cmds []redis.Cmder, watched ...int,
) error {
	flush := func(try attempt, cmds []redis.Cmder) {
		if len(cmds) > 0 {
			_ = c.s.pipeline(ctx, client, try, watched, cmds) // each command has its own error
		}
	}
	flush(firstTry, cmds)
	var again []redis.Cmder
	for i, cmd := range cmds {
		if noScript(cmd.Err()) {
			words := cmd.Args()
			words = append([]any{"eval", c.s.scripts.calledBy(words, sc).source}, words[2:]...)
			cmds[i] = withWords(ctx, cmd, words)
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
