// Package localfirst keeps the leader's buckets of local-first rates: late, in memory, and without the rules.
//
// Each region decides with a bucket of the whole limit, and reports what it has admitted. The central bucket of a key
// adds up the reports of all regions. A region hears of it only in the answer to its own report, and only if another
// region has used the key, too. So a key costs the same with three regions as with thirty.
//
// Whatever is lost here goes in the client's favour: that use counts in its own region only.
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

// region numbers the regions from 1.
type region uint32

// several stands for more than one region.
const several region = math.MaxUint32

// bucket is one central bucket. A full one may be forgotten.
type bucket struct {
	fingerprint uint64
	// fullAt is when it is full. It is 0 in a free slot.
	fullAt quota.Micros
	// usedBy is who has used it since it was last full.
	usedBy region
	// ownFullAt is the latest time at which the bucket of that one region was said to be full. An agent does not see
	// what the others of its region have admitted after it, so a single report can say too little.
	ownFullAt coarseTime
}

// coarseTime is a time in eighths of a second, which is exact enough beside quota.MaxUseAge and lasts for 17 years.
type coarseTime uint32

const (
	coarseStep = quota.Second / 8
	// latest is when every bucket is full.
	latest = math.MaxUint32 * coarseStep
)

func coarse(t quota.Micros) coarseTime { return coarseTime(min(max(t, 0), latest) / coarseStep) }

func (t coarseTime) micros() quota.Micros { return quota.Micros(t) * coarseStep }

// New returns buckets for at most maxKeys keys. They take memory only when they are used.
func New(maxKeys int) *Buckets {
	return &Buckets{table: table{maxPerShard: max(1, maxKeys/shards)}, regions: map[string]region{}}
}

// Count adds a report that arrives now from a region. It returns the parts of the answer that concern this report.
func (c *Buckets) Count(now quota.Micros, from string, r *quota.UseReport) quota.UseAnswer {
	by := c.number(from)
	answer := quota.UseAnswer{Counted: now-r.Since <= quota.MaxUseAge}
	forgottenBefore := c.table.forgotten
	for i, use := range r.Keys {
		if i%fetchAhead == 0 {
			c.table.fetch(r.Keys[i:min(i+fetchAhead, len(r.Keys))])
		}
		b := c.bucketFor(now, use, answer.Counted)
		if b == nil {
			continue
		}
		b.add(now, by, use)
		if full := b.fullAt - now - quota.MaxUseAge; b.usedBy == several && full > max(use.Full, 0) {
			answer.Behind = append(answer.Behind, quota.KeyBehind{Index: i, Full: full})
		}
	}
	answer.Forgotten = c.table.forgotten - forgottenBefore
	return answer
}

// bucketFor returns the bucket that counts some use, nil if none does. A refund counts however late it is, but only
// against what the leader knows.
func (c *Buckets) bucketFor(now quota.Micros, use quota.KeyUse, isFresh bool) *bucket {
	switch {
	case use.Used < 0:
		return c.table.find(now, use.Fingerprint)
	case use.Used > 0 && isFresh:
		return c.table.findOrAdd(now, use.Fingerprint)
	}
	return nil
}

// add counts what a region has used of a bucket.
func (b *bucket) add(now quota.Micros, by region, use quota.KeyUse) {
	if b.fullAt <= now {
		*b = bucket{fingerprint: b.fingerprint, fullAt: now, usedBy: by}
	}
	b.fullAt = min(b.fullAt+use.Used, latest)
	if b.usedBy != by {
		b.usedBy = several
	} else {
		// The region's own bucket is right. Without this cap, a clock that drifts or a Redis that has lost its data
		// would pile up a debt here, of which nobody hears until the client moves.
		b.ownFullAt = max(b.ownFullAt, coarse(now+max(use.Full, 0)))
		b.fullAt = min(b.fullAt, b.ownFullAt.micros()+quota.MaxUseAge)
	}
	b.fullAt = max(b.fullAt, 1) // the slot stays taken
}

func (c *Buckets) number(name string) region {
	if c.regions[name] == 0 {
		c.regions[name] = region(len(c.regions) + 1) //nolint:gosec // only registered regions report
	}
	return c.regions[name]
}

// Tidy frees the memory of some full buckets. Call it about once a second.
func (c *Buckets) Tidy(now quota.Micros) { c.table.tidy(now) }

// Len returns the number of buckets, with the full ones that are not forgotten yet.
func (c *Buckets) Len() int { return c.table.len() }
