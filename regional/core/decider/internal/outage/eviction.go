package outage

import (
	"math/bits"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// This file bounds the memory of on_store_failure: local_full. A bucket is forgotten once it is full again. If a flood
// of keys fills the table before that, the fullest buckets are evicted with their debts. So the table keeps the clients
// who are near their limits, and those whom it forgets gain only the little that they have used.

const (
	// forgetEvery is the interval between searches for expired buckets.
	forgetEvery = 5 * time.Second
	// evictionSample is how many buckets an eviction compares, as in Redis's approximated LRU.
	evictionSample = 16
	// goldenRatio is the step of a Weyl sequence, which spreads a sample evenly and is the same in every simulation.
	goldenRatio = 0x9E3779B97F4A7C15
)

// evictable lists the buckets of local_full, so that they can be sampled.
type evictable struct {
	buckets  []*optimisticBucket
	hand     uint64        // the position of the last sample, as a fraction of 2^64
	forgetAt time.Duration // when Forget next searches
	evicted  int64
}

func (e *evictable) add(f *optimisticBucket) {
	f.slot = len(e.buckets)
	e.buckets = append(e.buckets, f)
}

func (e *evictable) remove(f *optimisticBucket) {
	last := len(e.buckets) - 1
	e.buckets[last].slot = f.slot
	e.buckets[f.slot] = e.buckets[last]
	e.buckets = slices.Delete(e.buckets, last, last+1)
}

// victim returns the fullest bucket of a sample, or nil if all have a charge in flight. Each counts once for every
// bucket of its size in the sample, so that a flood under a small limit evicts its own keys, and not the few keys of a
// large limit, which are fuller after the same number of requests.
func (e *evictable) victim(now quota.Micros) (victim *optimisticBucket) {
	var sample [evictionSample]*optimisticBucket
	for i := range sample {
		e.hand += goldenRatio
		slot, _ := bits.Mul64(e.hand, uint64(len(e.buckets)))
		sample[i] = e.buckets[slot]
	}
	highest := 0.0
	for _, f := range sample {
		peers := 0.0
		for _, other := range sample {
			if other.part == f.part {
				peers++
			}
		}
		if score := peers * f.fullness(now); score > highest && f.sent == 0 {
			victim = f
			highest = score
		}
	}
	return victim
}

// fullness is above 0 and at most 1. Of two empty buckets the smaller one is fuller, because its client gains less.
func (f *optimisticBucket) fullness(now quota.Micros) float64 {
	if f.keepUntil <= now {
		return 1
	}
	level, _ := f.part.Refill(f.level, now-f.at)
	return float64(max(0, level)+quota.Token) / float64(f.part.Burst+quota.Token)
}

// makeRoom evicts a bucket of local_full if there are maxKeys. The caller holds the lock.
func (o *Outage) makeRoom(now quota.Micros) {
	e := &o.optimistic.evictable
	if len(e.buckets) < o.maxKeys {
		return
	}
	if f := e.victim(now); f != nil {
		o.evict(f)
		e.evicted++
	}
}

// evict drops a bucket of local_full, and what it owes. The caller holds the lock.
func (o *Outage) evict(f *optimisticBucket) {
	o.lowerOwed(f.key, f, 0)
	o.optimistic.evictable.remove(f)
	delete(o.optimistic.byKey, f.key)
}

// Forget drops the buckets of local_full that are full again and owe nothing. Call it from time to time.
func (o *Outage) Forget(now time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	e := &o.optimistic.evictable
	if now < e.forgetAt {
		return
	}
	e.forgetAt = now + forgetEvery
	for _, f := range slices.Backward(e.buckets) {
		// A second more, because a request that has waited for the store is older than now, and must find the bucket.
		if f.owed == 0 && f.keepUntil+quota.Second <= quota.MicrosOf(now) {
			o.evict(f)
		}
	}
}

// Evicted returns how many buckets of local_full were evicted from a full table.
func (o *Outage) Evicted() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.optimistic.evictable.evicted
}
