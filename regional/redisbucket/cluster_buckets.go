package redisbucket

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func (c *clustered) bucketKey(k quota.Key) string {
	return c.parts[c.s.partitioning.of(k)].bucket + string(k)
}

// onClockOf returns a standing share with its times on the clock of partition p. They are the latest
// possible ones, because a share that began later has fewer tokens.
func (v *view) onClockOf(p int, st bucket.Standing) bucket.Standing {
	st.Since, st.From, st.Start = st.Since+v.parts[p].high, st.From+v.parts[p].high, st.Start+v.parts[p].high
	return st
}

// chargeOnClockOf returns a charge with its times on the clock of partition p.
func (v *view) chargeOnClockOf(p int, c bucket.Charge) bucket.Charge {
	c.Standing = v.onClockOf(p, c.Standing)
	if c.Ceiling.At != 0 {
		c.Ceiling.At += v.parts[p].high
	}
	return c
}

// charge is Store.Charge for a cluster.
func (c *clustered) charge(ctx context.Context, incarnation string, charges []bucket.Charge) error {
	v, err := c.current(incarnation)
	if err != nil {
		return fmt.Errorf("charge in regional store: %w", err)
	}
	byPart := make(map[int][]bucket.Charge)
	for _, ch := range charges {
		p := c.s.partitioning.of(ch.Key)
		byPart[p] = append(byPart[p], ch)
	}
	for p, list := range byPart {
		for len(list) > 0 {
			n := min(len(list), chargeBatch)
			keys := []string{c.parts[p].stateKey}
			argv := []any{v.parts[p].incarnation}
			for i := range list[:n] {
				keys = append(keys, c.bucketKey(list[i].Key))
				argv = appendCharge(argv, v.chargeOnClockOf(p, list[i]))
			}
			reply, err := c.run(ctx, c.s.scripts.charge, v, p, keys, argv...)
			if err != nil {
				return err
			}
			if reply[0] != 1 {
				return fmt.Errorf("charge in regional store: %w: %w", enforce.ErrStale, bucket.ErrIncarnation)
			}
			list = list[n:]
		}
	}
	return nil
}

// apply sends the assignments in one flush to each node and returns the commands with their replies
// or errors.
func (c *clustered) apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]redis.Cmder, error) {
	v, err := c.current(incarnation)
	if err != nil {
		return nil, fmt.Errorf("apply in regional store: %w", err)
	}
	if c.stall.err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.s.cfg.Budget) // enough for the nodes that answer
		defer cancel()
	}
	cmds := make([]redis.Cmder, len(asks))
	var watched []int
	for i := range asks {
		a := &asks[i]
		p := c.s.partitioning.of(a.Assignment.Key)
		indexOrAppend(&watched, p)
		words := applyArgs(v.parts[p].incarnation, &bucket.ApplyAsk{
			Assignment: a.Assignment, Standing: v.onClockOf(p, a.Standing),
		})
		cmds[i] = newInts(ctx, evalsha(c.s.scripts.apply, []string{c.parts[p].stateKey, c.bucketKey(a.Assignment.Key), c.parts[p].leasedKey}, append(words, v.incarnation)))
	}
	_ = c.send(ctx, c.applyClient, c.s.scripts.apply, cmds, watched...) // each command has its own error
	for i, cmd := range cmds {
		if err := cmd.Err(); err != nil {
			if elsewhere(err) {
				cmds[i].SetErr(fmt.Errorf("%w: %w", enforce.ErrStale, bucket.ErrIncarnation))
				continue
			}
			if unreachable(err) || redirected(err) {
				c.applyClient.ReloadState(ctx)
			}
			c.s.metrics.failed("apply", reason(err))
			cmds[i].SetErr(fmt.Errorf("%w: %w", enforce.ErrStoreDown, err))
		}
	}
	return cmds, nil
}

// inRegion returns a record of partition p with the region's time and incarnation.
func (c *clustered) inRegion(p int, rec bucket.Record) bucket.Record {
	if v := c.view.Load(); v != nil {
		rec.At -= v.parts[p].high
		if rec.Incarnation == v.parts[p].incarnation {
			rec.Incarnation = v.incarnation
		}
	}
	return rec
}
