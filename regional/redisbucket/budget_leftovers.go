package redisbucket

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/budget"
)

// A full resync begins a new era of a line, in which its earlier hints do not count. The leader overwrites those of the
// accounts that it has. The others are leftovers: nothing can be spent from them, but they name customers, and last for
// years. Only SCAN can find them.
//
// The resync sets a flag in the line's head. An agent reads the flags when it starts, and after it has applied a
// resync. So a Redis without leftovers is never scanned, and the other agents of a region do nothing.

// leftovers is what an agent knows of them.
type leftovers struct {
	// isClean says that no line has had its flag set since this agent last applied a resync.
	isClean atomic.Bool
	// needsScan says that there may be some, and that Redis has refused SCAN.
	needsScan atomic.Bool
}

// DeleteLeftovers deletes the hints that full resyncs have left behind. Call it every few seconds: it usually sends
// nothing. If Redis refuses SCAN, Report says so. It is for quorate's own use.
func (s *Store) DeleteLeftovers(ctx context.Context) error {
	state := &s.budgets.leftovers
	if state.isClean.Swap(true) {
		return nil
	}
	err := s.budgets.deleteLeftovers(ctx)
	state.needsScan.Store(errors.Is(err, errNoScan))
	if err != nil {
		state.isClean.Store(false)
	}
	return err
}

var errNoScan = errors.New("SCAN is refused; grant +scan to the Redis user")

func (b *budgetStore) deleteLeftovers(ctx context.Context) error {
	sc := b.s.scripts.budgetLeftovers
	var reads, clears []lineCall
	for shard := range budget.Shards {
		reads = append(reads, b.newCall(sc, shard, nil, nil))
	}
	if err := b.send(ctx, sc, lengthy, reads); err != nil {
		return err
	}
	for _, c := range reads {
		if len(c.reply) == 1 && c.reply[0] != "0" {
			clears = append(clears, b.newCall(sc, c.shard, nil, c.reply))
		}
	}
	if len(clears) == 0 {
		return nil
	}
	err := b.s.scan(ctx, "*:hint:*", func(names []string) error { return b.deleteLeftoversAmong(ctx, names) })
	if redis.HasErrorPrefix(err, "NOPERM") || redis.HasErrorPrefix(err, "unknown command") {
		return errNoScan
	}
	if err != nil {
		return err
	}
	return b.send(ctx, sc, lengthy, clears)
}

// deleteLeftoversAmong ignores the names that are not hints of this store, such as those under a longer prefix.
func (b *budgetStore) deleteLeftoversAmong(ctx context.Context, names []string) error {
	sc := b.s.scripts.budgetLeftovers
	var calls []lineCall
	for shard := range budget.Shards {
		var hints []any
		for _, name := range names {
			if strings.HasPrefix(name, b.line(shard).hints.head) {
				hints = append(hints, name)
			}
		}
		if len(hints) > 0 {
			calls = append(calls, b.newCall(sc, shard, hints, nil))
		}
	}
	return b.send(ctx, sc, lengthy, calls)
}
