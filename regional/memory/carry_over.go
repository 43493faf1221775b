package memory

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
)

// ExpectBudgets is that of package redisbucket, and for quorate's own use.
func (s *Store) ExpectBudgets(ctx context.Context, config uint64) error {
	return s.do(ctx, func(b *bucket.Store, now quota.Micros) error {
		s.toCarry = s.toCarry || b.State(now).Config == config
		return nil
	})
}

// CarryOverLacks returns nothing, because this store has no permissions.
func (*Store) CarryOverLacks(context.Context) (advice string, err error) { return "", nil }

// CarryOver is that of package redisbucket, and for quorate's own use.
func (s *Store) CarryOver(
	ctx context.Context, _ string, budgetOf func(quota.Key) (usage.Entry, bucket.Standing),
) (done bool, err error) {
	err = s.do(ctx, func(b *bucket.Store, now quota.Micros) error {
		if s.toCarry {
			s.toCarry = !s.carry(now, b, budgetOf)
		}
		done = !s.toCarry
		return nil
	})
	return done, err
}

// carry moves the records of all lines that have a table, and reports whether none is left. The caller holds the mutex.
func (s *Store) carry(
	now quota.Micros, b *bucket.Store, budgetOf func(quota.Key) (usage.Entry, bucket.Standing),
) (done bool) {
	var ready [usage.Shards]bool
	for shard := range ready {
		ready[shard] = s.lines.Add(now, shard, nil)
	}
	var entries [usage.Shards][]usage.Entry
	var e usage.Entry
	done = true
	b.HandOver(now, func(k quota.Key) (st bucket.Standing, ok bool) {
		e, st = budgetOf(k)
		return st, e.Key != ""
	}, func(k quota.Key, used quota.Tokens) bool {
		shard := usage.ShardOf(k)
		if e.Net = used; ready[shard] && used != 0 {
			entries[shard] = append(entries[shard], e)
		}
		done = done && ready[shard]
		return ready[shard]
	})
	for shard := range entries {
		s.lines.Add(now, shard, entries[shard])
	}
	return done
}
