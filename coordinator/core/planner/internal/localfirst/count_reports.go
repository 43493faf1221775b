// Package localfirst holds the leader's central buckets for local-first rate limits. They are updated asynchronously,
// live only in memory, and do not depend on the rules.
//
// Each region decides with a bucket of the full limit, and reports what it admitted. A key's central bucket sums the
// reports of all regions. A region learns its state only in the response to its own report, and only if another region
// has also used the key. The cost per key is therefore independent of the number of regions.
//
// Any loss of state favours the client: the affected usage counts only in its own region.
package localfirst

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

// Buckets are the central buckets of one term. They are not safe for concurrent use.
type Buckets struct {
	table   table
	regions map[string]region
}

// region is a region number, starting at 1.
type region uint32

// multipleRegions marks a bucket that more than one region has used.
const multipleRegions region = math.MaxUint32

// bucket is one central bucket. It can be discarded once it is full.
type bucket struct {
	fingerprint uint64
	// fullAt is when the bucket will have refilled. 0 marks a free slot.
	fullAt quota.Micros
	// usedBy is the region that has used the bucket since it was last full.
	usedBy region
	// localFullAt is the latest refill time reported for that region's own bucket. A single report can be too low,
	// because an agent does not see what other agents admitted after it.
	localFullAt coarseTime
}

// coarseTime is a time in eighths of a second. That is precise enough relative to quota.MaxUseAge, and spans 17 years.
type coarseTime uint32

const (
	coarseStep = quota.Second / 8
	// maxTime is the upper bound of fullAt.
	maxTime = math.MaxUint32 * coarseStep
)

func coarse(t quota.Micros) coarseTime { return coarseTime(min(max(t, 0), maxTime) / coarseStep) }

func (t coarseTime) micros() quota.Micros { return quota.Micros(t) * coarseStep }

// New returns buckets for at most maxKeys keys. Memory is allocated on demand.
func New(maxKeys int) *Buckets {
	return &Buckets{table: table{maxPerShard: max(1, maxKeys/shards)}, regions: map[string]region{}}
}

// Count applies a region's usage report, and returns the response fields that depend on it.
func (c *Buckets) Count(now quota.Micros, from string, store Store, r *quota.UseReport) quota.UseAnswer {
	by := c.regionID(from)
	answer := quota.UseAnswer{Counted: now-r.Since <= quota.MaxUseAge}
	answer.Refunded = c.refunded(now, r.Watched)
	evictedBefore := c.table.evicted
	for i, use := range r.Keys {
		if i%prefetchBatch == 0 {
			c.table.prefetch(r.Keys[i:min(i+prefetchBatch, len(r.Keys))])
		}
		var uncharged quota.Micros
		switch store {
		case StoreAway:
			c.addUncharged(now, by, use, answer.Counted)
		case StoreBehind:
			uncharged = c.uncharged(now, by, use.Fingerprint)
		case StoreCurrent:
		}
		b := c.bucketFor(now, use, answer.Counted)
		if b == nil {
			continue
		}
		b.add(now, by, use)
		full := b.fullAt - now - quota.MaxUseAge - uncharged
		if b.usedBy == multipleRegions && full > max(use.Full, 0) {
			answer.Behind = append(answer.Behind, quota.KeyBehind{Index: i, Full: full})
		}
	}
	answer.Forgotten = c.table.evicted - evictedBefore
	return answer
}

// refunded returns the watched keys whose buckets are full earlier than their agent expects. Usage only delays that
// time, so they have had refunds, or were evicted. The margin covers the delay of the answer from which the agent has
// computed its time.
func (c *Buckets) refunded(now quota.Micros, watched []quota.KeyWatch) (all []quota.KeyRefund) {
	for i, w := range watched {
		fullAt := now
		if b := c.table.find(now, w.Fingerprint); b != nil {
			fullAt = b.fullAt
		}
		if fullAt < w.FullAt-quota.MaxUseAge {
			all = append(all, quota.KeyRefund{Index: i, FullAt: fullAt})
		}
	}
	return all
}

// bucketFor returns the bucket to apply use to, or nil to ignore it. A refund is applied however late it arrives, but
// only to an existing bucket.
func (c *Buckets) bucketFor(now quota.Micros, use quota.KeyUse, isFresh bool) *bucket {
	switch {
	case use.Used < 0:
		return c.table.find(now, use.Fingerprint)
	case use.Used > 0 && isFresh:
		return c.table.findOrAdd(now, use.Fingerprint)
	}
	return nil
}

// add applies a region's usage to the bucket.
func (b *bucket) add(now quota.Micros, by region, use quota.KeyUse) {
	if b.fullAt <= now {
		*b = bucket{fingerprint: b.fingerprint, fullAt: now, usedBy: by}
	}
	b.fullAt = min(b.fullAt+use.Used, maxTime)
	if b.usedBy != by {
		b.usedBy = multipleRegions
	} else {
		// The region's own bucket is authoritative. Without this cap, clock drift or Redis data loss would accumulate
		// debt here, unnoticed until the client moves to another region.
		b.localFullAt = max(b.localFullAt, coarse(now+max(use.Full, 0)))
		b.fullAt = min(b.fullAt, b.localFullAt.micros()+quota.MaxUseAge)
	}
	b.fullAt = max(b.fullAt, 1) // keep the slot occupied
}

func (c *Buckets) regionID(name string) region {
	if c.regions[name] == 0 {
		c.regions[name] = region(len(c.regions) + 1) //nolint:gosec // only registered regions report
	}
	return c.regions[name]
}

// UntilFull returns how long a bucket that several regions have used needs to refill. It is 0 for any other bucket,
// because the one region's own is more exact.
func (c *Buckets) UntilFull(now quota.Micros, fingerprint uint64) quota.Micros {
	b := c.table.find(now, fingerprint)
	if b == nil || b.usedBy != multipleRegions {
		return 0
	}
	return b.fullAt - now
}

// Tidy incrementally frees full buckets. Call it about once per second.
func (c *Buckets) Tidy(now quota.Micros) { c.table.sweep(now) }

// Len returns the number of buckets, including full ones that have not been freed yet.
func (c *Buckets) Len() int { return c.table.len() }
