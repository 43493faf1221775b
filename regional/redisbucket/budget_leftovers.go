package redisbucket

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota/usage"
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
	// needsScan says that there may be some, and that Redis has refused SCAN, or scansToReport have failed.
	needsScan atomic.Bool
	// failedScans counts the scans that have failed in a row.
	failedScans atomic.Int64
}

// scansToReport is how many scans must fail in a row to be reported. A single one may have met a Redis restart.
const scansToReport = 3

// DeleteLeftovers deletes the hints that full resyncs have left behind. Call it every few seconds: it usually sends
// nothing. If Redis refuses SCAN, or scans keep failing, Report says so. It is for quorate's own use.
func (s *Store) DeleteLeftovers(ctx context.Context) error {
	state := &s.budgets.leftovers
	if state.isClean.Swap(true) {
		return nil
	}
	err := s.budgets.deleteLeftovers(ctx)
	if err != nil {
		state.isClean.Store(false)
	}
	return err
}

var errNoScan = errors.New("SCAN is refused; grant +scan to the Redis user")

func (b *budgetStore) deleteLeftovers(ctx context.Context) error {
	sc := b.s.scripts.budgetLeftovers
	var reads, clears []lineCall
	for shard := range usage.Shards {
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
	var err error
	if len(clears) > 0 {
		err = b.scanForLeftovers(ctx, clears)
	}
	if ctx.Err() == nil { // a shutdown is no failure
		b.noteScan(err)
	}
	return err
}

// noteScan updates the report with the outcome of a scan, and warns when it begins to name this region.
func (b *budgetStore) noteScan(err error) {
	state := &b.leftovers
	if err == nil {
		state.failedScans.Store(0)
		state.needsScan.Store(false)
		return
	}
	isLasting := state.failedScans.Add(1) >= scansToReport || errors.Is(err, errNoScan)
	if isLasting && !state.needsScan.Swap(true) {
		b.s.log.Warn("cannot delete the keys of former customers from Redis; they stay until a scan succeeds", "err", err)
	}
}

// scanForLeftovers deletes all leftovers, and then sends the calls that clear the lines' flags.
func (b *budgetStore) scanForLeftovers(ctx context.Context, clears []lineCall) error {
	err := b.s.scan(ctx, "*:hint:*", func(names []string) error { return b.deleteLeftoversAmong(ctx, names) })
	if refusesScan(err) {
		return errNoScan
	}
	if err != nil {
		return err
	}
	return b.send(ctx, b.s.scripts.budgetLeftovers, lengthy, clears)
}

// deleteLeftoversAmong ignores the names that are not hints of this store, such as those under a longer prefix.
func (b *budgetStore) deleteLeftoversAmong(ctx context.Context, names []string) error {
	sc := b.s.scripts.budgetLeftovers
	var calls []lineCall
	for shard := range usage.Shards {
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
