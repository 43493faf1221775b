package allowance

import (
	"cmp"
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// When Redis answers again after an outage, the agent flushes to it the usage and the refunds that it has kept in
// memory. From there they are reported like any others. Each flush has a write ID, and ends in one of three ways:
//
//	added      the agent keeps the copy, as for a refund
//	refused    it was never sent, or the line has moved on or trusts no table. The entries stay in memory
//	no answer  the call is never repeated. The agent sends the copy, and the books find out whether to charge it

const (
	// FlushSlots bounds one flush, counted as for MaxOpen. Some hosted Redis services refuse much longer commands.
	FlushSlots = 500
	// flushSlotsPerCall bounds the flushes of one round trip, and flushCalls the round trips of one round.
	flushSlotsPerCall = 4 * FlushSlots
	flushCalls        = 8
)

// StoreIsRefused reports whether usage that is written to the store now may never be booked. It stays in memory then.
func (c *Reporter) StoreIsRefused() bool { return c.Config.IsRefused() }

// endOutage flushes the in-memory entries of the lines that the store has answered for. It runs after their round,
// because an answer that resets a line would drop them.
func (c *Reporter) endOutage(ctx context.Context, now quota.Micros, lines usage.Set) error {
	if c.StoreIsRefused() {
		return nil
	}
	var positions [usage.Shards]uint64 // as the store has last returned them
	// If the calls or the time run out, the next round goes on.
	for call := 0; call < flushCalls && ctx.Err() == nil; call++ {
		flushes := c.beginFlushes(now, lines, &positions)
		if len(flushes) == 0 {
			return nil
		}
		found, err := c.Config.Store.Flush(ctx, flushes)
		if err != nil {
			c.leaveFlushesToBooks(flushes)
			return err
		}
		for i, f := range flushes {
			c.endFlush(now, &f, found[i])
			positions[f.Shard] = found[i]
			if found[i] == 0 {
				lines &^= usage.Only(f.Shard)
			}
		}
	}
	return nil
}

// beginFlushes returns the next flush of each line that has entries in memory, and ends the outage of the others.
func (c *Reporter) beginFlushes(
	now quota.Micros, lines usage.Set, positions *[usage.Shards]uint64,
) (all []usage.Flush) {
	c.mu.Lock()
	defer c.mu.Unlock()
	slots := 0
	for shard := range lines.Each() {
		if c.Outage.endIfEmpty(shard) || slots >= flushSlotsPerCall || !c.CopyBuffer.hasSpace(shard, flushShare) {
			continue
		}
		l := &c.Outage.Lines.Lines[shard]
		if l.sealedID == 0 {
			l.Sealed = l.Open.cut(FlushSlots)
			l.sealedID = c.newID()
		}
		slots += l.Sealed.Slots
		known := &c.progress.lines[shard]
		f := usage.Flush{Shard: shard, Entries: l.Sealed.List(), Position: cmp.Or(positions[shard], known.batch, known.last)}
		f.WriteID = c.issueWriteID(now, shard, f.Entries)
		all = append(all, f)
	}
	return all
}

// cut removes and returns the oldest entries, until they fill the given number of slots.
func (es *Entries) cut(slots int) Entries {
	if es.Slots <= slots {
		all := *es
		*es = Entries{}
		return all
	}
	first := Entries{ByKey: map[quota.Key]entry{}}
	for first.Slots < slots {
		k := es.Keys[len(first.Keys)]
		first.Keys = append(first.Keys, k)
		first.ByKey[k] = es.ByKey[k]
		first.Slots += slotsOf(k) * (1 + len(es.ByKey[k].others))
		delete(es.ByKey, k)
	}
	es.Keys = es.Keys[len(first.Keys):]
	es.Slots -= first.Slots
	return first
}

// endFlush handles the store's answer to a flush, which is the line's position. If the store has refused the flush, its
// write ID is released, and its entries stay in memory.
func (c *Reporter) endFlush(now quota.Micros, f *usage.Flush, position uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !f.IsAddedAt(position) {
		c.CopyBuffer.release(f.Shard, f.WriteID)
		return
	}
	s := &c.CopyBuffer.lines[f.Shard]
	s.held[s.indexOf(f.WriteID)].state = writeAcked
	c.noteFlushed(now, f.Shard)
}

// noteFlushed drops the sealed entries of a line from memory, because the store has them. The caller holds the lock.
func (c *Reporter) noteFlushed(now quota.Micros, shard int) {
	l := &c.Outage.Lines.Lines[shard]
	for k, e := range l.Sealed.ByKey {
		c.cacheFlushed(now, k, e.unbooked)
	}
	l.endBatch()
	c.due[atOnce] |= usage.Only(shard)
}

// leaveFlushesToBooks handles flushes without an answer. A retry could charge them twice, so their copies go to the
// leader instead. The store may lack that usage, so it counts against this agent's requests until it is booked.
func (c *Reporter) leaveFlushesToBooks(flushes []usage.Flush) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range flushes {
		s := &c.CopyBuffer.lines[f.Shard]
		s.held[s.indexOf(f.WriteID)].state = writeUnacked
		c.CopyBuffer.makeDue(usage.Only(f.Shard))

		l := &c.Outage.Lines.Lines[f.Shard]
		for _, k := range l.Sealed.Keys {
			e := l.Sealed.ByKey[k]
			c.UnackedUsage.byLine[f.Shard].put(e.at, usage.Entry{Key: k, Net: e.unbooked}, 0)
		}
		c.UnackedUsage.Lines |= usage.Only(f.Shard)
		l.endBatch()
	}
}

// unackedUsage is the usage in flushes that have had no answer, and may not be booked yet.
type unackedUsage struct {
	Lines  usage.Set
	byLine [usage.Shards]Entries
}

func (u *unackedUsage) unbooked(now quota.Micros, a *usage.Check) quota.Tokens {
	if u.Lines == 0 {
		return 0
	}
	return u.byLine[usage.ShardOf(a.Key)].ByKey[a.Key].unbookedAt(now, a.Expires)
}

// forgetUnackedUsage is called for lines whose answer the store has applied, and for which the books have no copy
// parked. If the agent has none left to send either, the new allowances take that usage into account. The caller holds
// the lock.
func (c *Reporter) forgetUnackedUsage(upToDate usage.Set) {
	u := &c.UnackedUsage
	for shard := range (upToDate & u.Lines).Each() {
		if len(c.CopyBuffer.lines[shard].unacked()) == 0 {
			u.byLine[shard] = Entries{}
			u.Lines &^= usage.Only(shard)
		}
	}
}
