package redisbucket

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file stores write IDs, by which the coordinators tell which reservations and refunds a Redis failover has lost
// (see usage.WriteID). A write ID consists of a series id and a sequence number. A hash of entries has one field per
// series: "#t42" with the value "7 8 10" holds three write IDs of series 42. A long list continues in chunks, such
// as "#t42.9". Unlike ranges, these stay short even if denied requests leave gaps between the numbers.

const writeIDsPrefix = "#t"

func appendWriteIDsField(w word, series uint64) word {
	return strconv.AppendUint(append(w, writeIDsPrefix...), series, 10)
}

// appendWriteIDs appends the write IDs that the requests of a group have for one ask, as in `["#t42","7","8"],`.
func appendWriteIDs(w word, g *group, ask int) word {
	w = appendWriteIDsField(append(w, `["`...), g.budgets[ask].WriteID.Series)
	for _, request := range g.waiters {
		w = strconv.AppendUint(append(w, `","`...), request.budgets[ask].WriteID.Number, 10)
	}
	return append(w, `"],`...)
}

// parseWriteIDs reads a field with write IDs.
func parseWriteIDs(field, text string) (set usage.WriteIDSet, ok bool) {
	id, _, _ := strings.Cut(strings.TrimPrefix(field, writeIDsPrefix), ".")
	series, err := strconv.ParseUint(id, 10, 64)
	if err != nil || series == 0 {
		return set, false
	}
	var numbers []uint64
	for digits := range strings.SplitSeq(text, " ") {
		n, err := strconv.ParseUint(digits, 10, 62)
		if err != nil || n == 0 {
			return set, false
		}
		numbers = append(numbers, n)
	}
	return usage.NewWriteIDSet(series, numbers...), true
}

func (l *listing) addWriteIDs(field, text string) {
	set, ok := parseWriteIDs(field, text)
	if !ok {
		l.store.noteLost(quota.Key(field), "budget tickets in Redis cannot be read: their batch is discarded", l.Shard)
		l.mayLackWriteIDs = true
		return
	}
	l.WriteIDs = append(l.WriteIDs, set)
}

// finish returns the batch that was read. Amounts and write IDs must be booked together or not at all: an amount
// without its write ID would be billed again from the agent's copy, and a write ID without its refund would lose that.
// So a damaged batch that may have write IDs is reported as empty, and the copies take its place. So is one with a
// damaged log.
func (l *listing) finish() usage.Batch {
	isLogReadable := l.mergeLog()
	l.Entries = splitByPlan(l.unsplit)
	if !isLogReadable || l.mayLackWriteIDs || l.lacksEntry && len(l.WriteIDs) > 0 {
		l.Entries = nil
		l.WriteIDs = nil
	}
	l.WriteIDs = joinChunks(l.WriteIDs)
	return l.Batch
}

// joinChunks returns one set for each series, sorted by series.
func joinChunks(chunks []usage.WriteIDSet) (sets []usage.WriteIDSet) {
	if len(chunks) == 0 {
		return nil
	}
	numbers := map[uint64][]uint64{}
	for _, chunk := range chunks {
		for bounds := range slices.Chunk(chunk.Bounds, 2) {
			for n := bounds[0]; n < bounds[1]; n++ {
				numbers[chunk.Series] = append(numbers[chunk.Series], n)
			}
		}
	}
	for _, series := range slices.Sorted(maps.Keys(numbers)) {
		sets = append(sets, usage.NewWriteIDSet(series, numbers[series]...))
	}
	return sets
}

// Flush implements usage.Store. It writes usage from the agent's memory to Redis, and returns each line's
// position: the id of its latest batch, or 0 without a table. A flush was applied only if that equals its Position.
//
// A flush that was never sent also gets 0, and no error, so that its usage stays in memory for a handover. An error
// means that Redis may have added a flush, whose usage then cannot be billed until Redis is back.
func (b *budgetStore) Flush(ctx context.Context, flushes []usage.Flush) (positions []uint64, err error) {
	sc := b.s.scripts.budgetFlush
	calls := make([]lineCall, len(flushes))
	stamps := make([]stamp, len(flushes))
	for i, f := range flushes {
		stamps[i].reset(f.WriteID.Number)
		argv := []any{f.Position, string(appendWriteIDsField(nil, f.WriteID.Series)), &stamps[i]}
		calls[i] = b.newCall(sc, f.Shard, b.line(f.Shard).appendHints(nil, f.Entries), appendEntries(argv, f.Entries))
	}
	_ = b.send(ctx, sc, lengthy, calls) // each call has its error
	positions = make([]uint64, len(flushes))
	for i, c := range calls {
		switch {
		case stamps[i].writes == 0:
			continue
		case c.err != nil:
			return nil, c.err
		case len(c.reply) != 2:
			return nil, misfit(sc.name)
		}
		if c.reply[1] == lineLost {
			b.noteLostLine(flushes[i].Shard)
		}
		text, _ := c.reply[0].(string)
		if positions[i], err = strconv.ParseUint(text, 10, 64); err != nil {
			return nil, misfit(sc.name)
		}
	}
	return positions, nil
}

// appendEntries appends entries to the ARGV of a call, as chargeListed in budget_open.lua reads them.
func appendEntries(argv []any, entries []usage.Entry) []any {
	for _, e := range entries {
		argv = append(argv, string(e.Key), signed(e.Net), exact(e.Chosen), exactPlan(e.Plan))
		argv = append(argv, exact(e.Made), exact(e.Latest), exact(e.Netted), exact(e.Until))
	}
	return argv
}
