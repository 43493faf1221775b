package redisbucket

import (
	"cmp"
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file reports trouble with a region's Redis to the leader, so that operators see it in one place. That includes
// dropped charges: usage of budgets that was lost before it was booked, and so may go unbilled.

const (
	// reportDroppedFor is how long syncs repeat that charges were dropped, so that the report outlasts a network
	// partition.
	reportDroppedFor = 24 * time.Hour
	// droppedPause is how long no charges must have been dropped for the next ones to be logged.
	droppedPause = 10 * time.Second
)

// Report returns the store's status for a sync: which server the agent uses, which other quorate cluster owns it, if
// any, and how long ago charges were last dropped. It is for quorate's own use.
func (s *Store) Report() (r quota.StoreReport) {
	s.mu.Lock()
	incarnation := s.history.current
	s.mu.Unlock()

	s.follower.mu.Lock()
	r.Server = cmp.Or(s.follower.server, incarnation)
	s.follower.mu.Unlock()

	s.owner.mu.Lock()
	r.Foreign = s.owner.foreign
	s.owner.mu.Unlock()

	r.NeedsScan = s.budgets.leftovers.needsScan.Load()
	r.NoPersistence = s.lacksPersistence()
	r.RefusesEviction = s.refusesEviction()
	if at := s.dropped.Load(); at != nil && time.Since(*at) < reportDroppedFor {
		r.Dropped = max(time.Microsecond, time.Since(*at))
	}
	return r
}

// noteDropped counts entries of budgets that will never be sent. Some may have been booked from another server.
func (s *Store) noteDropped(entries int) {
	if entries <= 0 {
		return
	}
	now := time.Now()
	if last := s.dropped.Swap(&now); last == nil || now.Sub(*last) >= droppedPause {
		s.log.Warn("budget charges were dropped because Redis was replaced, split or out of date, " +
			"so some usage may not be billed; quorate_budget_doubtful_total counts them")
	}
	s.cfg.Dropped(entries)
}

// noteLeftBehind counts the unbooked entries on the old primary as dropped, when the agent switches to a new one.
func (s *Store) noteLeftBehind(ctx context.Context, cn *redis.Conn) {
	if holder := cn.HGet(ctx, s.names().state, "cluster").Val(); holder != "" && !s.owner.expects(holder) {
		return // they are another cluster's
	}
	var counts, logs []*redis.StringCmd
	_, _ = cn.Pipelined(ctx, func(p redis.Pipeliner) error { // a hash without entries is missing, which is an error
		for shard := range usage.Shards {
			head := s.budgets.line(shard).head
			counts = append(counts, p.HGet(ctx, head+":0", "#count"), p.HGet(ctx, head+":1", "#count"))
			logs = append(logs, p.Get(ctx, head+":log"), p.HGet(ctx, head+":0", "#log"), p.HGet(ctx, head+":1", "#log"))
		}
		return nil
	})
	entries := 0
	for _, count := range counts {
		n, _ := count.Int()
		entries += n
	}
	for _, log := range logs {
		entries += min(1, len(log.Val())) // at least
	}
	s.noteDropped(entries)
}
