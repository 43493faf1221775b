package shed

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// The primaries of a Redis Cluster saturate independently. The agent as a whole is paced by the one with the most
// headroom, so that a saturated shard does not hold up the others. That shard is marked as congested instead, and the
// requests for its keys pass a second admission queue, which is paced by that shard alone. Both queues come before the
// decision, so a request with keys on several shards is never shed after one of them was charged.

// Shards describes the primaries of a region's Redis. Its methods are called concurrently, and must not block.
type Shards interface {
	// Len is the constant upper bound of the shards' numbers, which start at 0. It is 1 for a single server.
	Len() int
	// Exists reports whether a primary has this number at present.
	Exists(shard int) bool
	// Of returns the shard that stores a key.
	Of(key quota.Key) int
	// Headroom is Config.Headroom for one shard.
	Headroom(shard, batch int) (requests int, stalled time.Duration)
	// Idle reports whether the servers that have answered slowly of late were all measured to have little work. It is
	// false if nothing was measured.
	Idle() bool
}

const (
	// congestedFor is how long a shard stays congested after it last had no headroom, or requests waited for it.
	congestedFor = time.Second
	// reservedPerShard is how many requests may wait for a shard even if other shards have filled the capacity.
	reservedPerShard = 64
)

// shard paces the requests for one primary while it is congested.
type shard struct {
	permitPool
	congested      atomic.Bool
	congestedUntil time.Duration
}

// Congested reports whether any shard is congested. If none is, callers can skip EnterShards and the work of finding
// their keys.
func (g *Gate) Congested() bool { return g.congested.Load() }

// serveShards runs a round for each congested shard. It reports whether requests still wait for any.
func (g *Gate) serveShards(now time.Duration) (waiting bool) {
	anyCongested := false
	for i := range g.shards {
		s := &g.shards[i]
		if !g.cfg.Shards.Exists(i) && !s.congested.Load() {
			continue
		}
		permits, batch := s.sizeOfRound()
		headroom, stalled := g.cfg.Shards.Headroom(i, batch)
		if headroom > 0 && !s.congested.Load() {
			continue
		}
		hasWaiters := s.round(now, min(headroom, permits), stalled)
		if hasWaiters || headroom <= 0 {
			s.congestedUntil = now + congestedFor
		}
		congested := now < s.congestedUntil
		s.congested.Store(congested)
		anyCongested = anyCongested || congested
		waiting = waiting || hasWaiters
	}
	g.congested.Store(anyCongested)
	return waiting
}

// EnterShards is called after Enter. It blocks until each congested shard that has one of the keys can take the
// request. It returns ErrOverloaded only for a Check.
func (a *AdmissionQueue) EnterShards(ctx context.Context, kind Kind, offered time.Duration, keys []quota.Key) error {
	if kind == Cost {
		kind = Settlement // the agent has the capacity to count it, if need be in memory
	}
	entered := make([]int, 0, 8)
	for _, key := range keys {
		i := a.gate.cfg.Shards.Of(key)
		if !a.gate.shards[i].congested.Load() || slices.Contains(entered, i) {
			continue
		}
		entered = append(entered, i)
		if err := a.enterShard(ctx, i, kind, offered); err != nil {
			return err
		}
	}
	return nil
}

func (a *AdmissionQueue) enterShard(ctx context.Context, shard int, kind Kind, offered time.Duration) error {
	answer, err := a.joinShard(ctx, shard, kind, offered)
	if answer == nil {
		return err
	}
	defer a.shardWaiters.Add(-1)
	return <-answer
}

// joinShard is join for the queue of a shard. A full queue must not stop the front end from reading, since that would
// delay the requests for other shards. So a check that overflows it is shed at once, unless the shard has stalled.
// Any other overflow is admitted without a permit.
func (a *AdmissionQueue) joinShard(
	ctx context.Context, shard int, kind Kind, offered time.Duration,
) (<-chan error, error) {
	g, own := a.gate, a.byShard[shard]
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.shards[shard].congested.Load() {
		return nil, nil // it has just recovered, and its queue is no longer served
	}
	if int(a.shardWaiters.Load()) >= a.cfg.Capacity && own.held() >= reservedPerShard {
		if kind != Check || own.pool.stall.until == g.lastRound {
			return nil, nil
		}
		own.countShed(&own.byKind[kind], 1)
		return nil, ErrOverloaded
	}
	answer, err := own.join(ctx, kind, offered)
	if answer != nil {
		a.shardWaiters.Add(1)
	}
	return answer, err
}
