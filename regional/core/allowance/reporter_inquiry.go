package allowance

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Inquiry is a read-only request to the leader for the tables and hints that the in-memory fallback lacks. They
// normally come through the store. Inquiries have a loop of their own, because a round blocks while the store hangs.
type Inquiry struct {
	// Request has only Read and Lookups.
	usage.Request
	// Keys are those for which requests may wait. They should try again after EndInquiry.
	Keys []quota.Key

	// last is each line's last booked batch when the inquiry began. EndInquiry detects outdated responses by it.
	last [usage.Shards]uint64
}

// pendingLookups collects what the next inquiry will fetch, so that many requests share one call.
type pendingLookups struct {
	read usage.Set
	// keys is true for a key that needs its hint, and false for one that needs its line's table. bytes is their size in a
	// request.
	keys  map[quota.Key]bool
	bytes int
	// readAllFrom is the earliest time at which all tables are read again.
	readAllFrom quota.Micros
}

const (
	// lookUpEvery is the age from which the hint of a key in use is renewed. It is also how long requests wait for the
	// first one: after that the leader is probably unreachable.
	lookUpEvery = quota.Second
	// readAllEvery keeps a store that is slow again and again from costing the leader all tables each time.
	readAllEvery = 5 * quota.Second
)

// askForTable queues a fetch of the table of a key's line. The first key of an outage fetches all tables, so that no
// other key waits. The caller holds the lock.
func (c *Reporter) askForTable(now quota.Micros, k quota.Key) (isAsked bool) {
	q := &c.lookups
	q.read |= usage.Only(usage.ShardOf(k))
	if now >= q.readAllFrom {
		q.read = usage.All
		q.readAllFrom = now + readAllEvery
	}
	return c.queueLookup(k, false)
}

// askForHint queues a fetch of a key's hint, unless the cached one is fresh. It reports whether a request should wait
// for it. The caller holds the lock.
func (c *Reporter) askForHint(now quota.Micros, k quota.Key, ce *cacheEntry) (isAsked bool) {
	if ce.known && now-ce.hintAt < lookUpEvery {
		return false
	}
	if ce.lookedUpAt == 0 {
		ce.lookedUpAt = now
	}
	return c.queueLookup(k, true) && now-ce.lookedUpAt < lookUpEvery
}

// queueLookup adds a key to the next inquiry. It returns false if that is full.
func (c *Reporter) queueLookup(k quota.Key, needsHint bool) bool {
	q := &c.lookups
	if _, has := q.keys[k]; has {
		return true
	}
	if len(q.keys) >= maxWants || q.bytes >= maxRequest {
		return false
	}
	if q.keys == nil {
		q.keys = map[quota.Key]bool{}
		c.Config.Inquire()
	}
	q.keys[k] = needsHint
	q.bytes += usage.KeyBytes(k)
	return true
}

// BeginInquiry returns the next inquiry, nil if there is nothing to ask. One that gets no response needs no end:
// requests ask again for what they lack.
func (c *Reporter) BeginInquiry() *Inquiry {
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.lookups
	c.lookups = pendingLookups{readAllFrom: q.readAllFrom}

	in := &Inquiry{Keys: slices.Sorted(maps.Keys(q.keys))}
	for _, k := range in.Keys {
		if ce := c.Cache.find(k); q.keys[k] && ce != nil && ce.lookedUpAt != 0 {
			in.Lookups = append(in.Lookups, k)
		}
	}
	for shard := range usage.Shards {
		in.last[shard] = c.progress.lines[shard].last
		if q.read.Has(shard) && c.Outage.Lines.Lines[shard].Last == 0 {
			in.Read |= usage.Only(shard)
		}
	}
	if in.Empty() { // the last inquiry has brought it all
		return nil
	}
	return in
}

// EndInquiry gives the leader's tables and hints to the fallback. It skips a line if a round has brought a different
// answer meanwhile, because an older table could restore an allowance that is already spent.
func (c *Reporter) EndInquiry(now quota.Micros, in *Inquiry, resp *usage.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isOvertaken := func(a usage.Answer) bool {
		last := c.progress.lines[a.Shard].last
		return last != in.last[a.Shard] && last != a.Last
	}
	c.Outage.SetTables(now, slices.DeleteFunc(slices.Clone(resp.Tables), isOvertaken))
	for _, a := range resp.Lookups {
		if !isOvertaken(a) {
			c.cacheHints(now, &a)
		}
	}
}

// cacheHints applies an answer's hints to the keys that are in the cache. The caller holds the lock.
func (c *Reporter) cacheHints(now quota.Micros, a *usage.Answer) {
	for _, h := range a.Hints {
		if ce := c.Cache.find(h.Key); ce != nil {
			ce.applyLeaderHint(now, h, slices.Contains(a.Mark.Classes, ce.class), c.progress.lines[a.Shard].booked)
		}
	}
}
