package localfirst

import (
	"math/bits"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// table is a hash table of buckets, keyed by fingerprints, which are already hashes. A Go map would take up to 57 bytes
// per key, would never shrink, and could not be sampled deterministically in simulations.
//
// Nothing is deleted in place. Instead, a shard is rebuilt without its full buckets, periodically or when its load
// factor is too high. Shards are small enough for that to take at most a millisecond.
type table struct {
	shards      [shards]shard
	maxPerShard int
	// evicted counts the buckets that were dropped before they had refilled.
	evicted int
	// sweeps is the number of sweep intervals processed so far.
	sweeps int64
	// sink keeps the compiler from optimizing away the reads in prefetch.
	sink quota.Micros
}

// shard is a hash table with linear probing. It always has a free slot, or no slots at all.
type shard struct {
	slots    []bucket
	occupied int
}

const (
	shards = 256
	// A shard is sized to 190% of its buckets, and rebuilt at a load factor of 80%. A 24-byte bucket therefore takes 30
	// to 46 bytes.
	growthPercent  = 190
	maxLoadPercent = 80
	minSlots       = 4
	// sweepInterval is the time between sweeps of consecutive shards. A full pass takes about a minute.
	sweepInterval = quota.Second / 4
	// sampleSize is how many buckets are sampled to choose the eviction threshold.
	sampleSize = 64
	// prefetchBatch is how many keys are prefetched at a time.
	prefetchBatch = 32
)

// prefetch loads the keys' home slots into the CPU cache. The reads are independent, so their cache misses overlap.
func (t *table) prefetch(keys []quota.KeyUse) {
	for _, k := range keys {
		if s := &t.shards[k.Fingerprint%shards]; len(s.slots) > 0 {
			t.sink += s.slots[s.home(k.Fingerprint)].fullAt
		}
	}
}

// find returns the bucket for a fingerprint, or nil if it is absent or full.
func (t *table) find(now quota.Micros, fingerprint uint64) *bucket {
	if b := t.shards[fingerprint%shards].slot(fingerprint); b != nil && b.fullAt > now {
		return b
	}
	return nil
}

// findOrAdd returns the bucket for a fingerprint, adding it if needed. The caller must set fullAt on a new bucket.
func (t *table) findOrAdd(now quota.Micros, fingerprint uint64) *bucket {
	s := &t.shards[fingerprint%shards]
	b := s.slot(fingerprint)
	if b != nil && b.fullAt != 0 {
		return b
	}
	if s.occupied >= t.maxPerShard || s.needsRebuild() {
		t.makeRoom(now, s)
		b = s.slot(fingerprint)
	}
	s.occupied++
	b.fingerprint = fingerprint
	return b
}

// makeRoom rebuilds a shard. If it is still close to capacity, nearly full buckets are evicted too.
func (t *table) makeRoom(now quota.Micros, s *shard) {
	s.rebuild(now)
	if s.occupied < t.maxPerShard-t.maxPerShard/8 {
		return
	}
	before := s.occupied
	s.evictNearlyFull()
	t.evicted += before - s.occupied
}

func (t *table) sweep(now quota.Micros) {
	due := int64(now / sweepInterval)
	for turn := max(t.sweeps, due-shards); turn < due; turn++ {
		if s := &t.shards[turn%shards]; s.countAfter(now) < s.occupied {
			s.rebuild(now)
		}
	}
	t.sweeps = due
}

func (t *table) len() (n int) {
	for i := range t.shards {
		n += t.shards[i].occupied
	}
	return n
}

// slot returns the bucket of a fingerprint, or the free slot for it. It returns nil if there are no slots.
func (s *shard) slot(fingerprint uint64) *bucket {
	n := uint64(len(s.slots))
	if n == 0 {
		return nil
	}
	i := s.home(fingerprint)
	for s.slots[i].fullAt != 0 && s.slots[i].fingerprint != fingerprint {
		i++
		if i == n {
			i = 0
		}
	}
	return &s.slots[i]
}

// home returns the slot at which probing for a fingerprint starts.
func (s *shard) home(fingerprint uint64) uint64 {
	i, _ := bits.Mul64(fingerprint, uint64(len(s.slots)))
	return i
}

// needsRebuild reports whether one more bucket would exceed the maximum load factor.
func (s *shard) needsRebuild() bool { return (s.occupied+1)*100 > len(s.slots)*maxLoadPercent }

// countAfter returns the number of buckets that are not full at time t.
func (s *shard) countAfter(t quota.Micros) (n int) {
	for i := range s.slots {
		if s.slots[i].fullAt > t {
			n++
		}
	}
	return n
}

// rebuild resizes the shard, and drops the buckets that are full at time t.
func (s *shard) rebuild(t quota.Micros) {
	old := s.slots
	s.occupied = s.countAfter(t)
	s.slots = make([]bucket, max(minSlots, s.occupied*growthPercent/100))
	for _, b := range old {
		if b.fullAt > t {
			*s.slot(b.fingerprint) = b
		}
	}
}

// evictNearlyFull evicts the buckets that will refill soonest: about a quarter of them, and at least one.
func (s *shard) evictNearlyFull() {
	var sample []quota.Micros
	for i := 0; i < len(s.slots) && len(sample) < sampleSize; i++ {
		if at := s.slots[i].fullAt; at != 0 {
			sample = append(sample, at)
		}
	}
	slices.Sort(sample)
	s.rebuild(sample[len(sample)/4])
}
