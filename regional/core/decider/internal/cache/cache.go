// Package cache saves store calls for frequently requested rate limit keys, without exceeding any limit. A key's entry
// holds two things, each valid for at most 0.1 seconds:
//
//   - A cached denial: a snapshot of a bucket that denied. It denies what that bucket would still deny (denial.go).
//   - Prefetched tokens: taken from the store in advance for a busy key, to pay for its next requests (prefetch.go).
//
// On a miss the store decides, so dropping an entry is always safe. A rarely requested key has no entry: it costs a
// hash, and a counter in a fixed table (busy_keys.go).
package cache

import (
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Cache holds one agent's cached denials and prefetched tokens. It is safe for concurrent use. A nil Cache always
// misses.
//
// A request calls Find for each of its limits, and then Answer for all together. After a Miss it calls the store, and
// passes the result to Learn.
type Cache struct {
	// invalidations is a generation counter. If it changes while a store call is in flight, the bucket may have gained
	// tokens since that call read it, so its denial is not cached.
	invalidations atomic.Uint64
	shards        [shards]shard
	watches       [watchCells]watch
}

const (
	// MaxKey is the length in bytes of the longest key that is cached.
	MaxKey = 512
	// ClockError is the divisor for clock drift: two clocks that are each off by 1 % differ by 1/50 of a duration.
	ClockError = 50
)

// entry is all that is kept of one key.
type entry struct {
	key       quota.Key
	denial    atomic.Pointer[denial] // the last one, nil if the bucket may have changed since
	prefetch  prefetch
	busyUntil time.Duration // until then, tokens are prefetched; guarded by the shard
}

// Handle is one request's access to the entry of a key. The zero Handle bypasses the cache.
type Handle struct {
	entry     *entry        // nil for none
	asked     bool          // the key was asked for a moment before, so a denial is worth keeping
	mayPay    bool          // the key is busy, and its tokens may be used; then it has an entry
	paidUntil time.Duration // when the prefetched tokens expire that have paid, 0 if none have
}

// WithoutTokens returns a handle that uses cached denials, but no prefetched tokens.
func (c Handle) WithoutTokens() Handle { return Handle{entry: c.entry, asked: c.asked} }

// Find counts a request for the bucket with a name, and returns the name as a key, with its handle. mayPrefetch says
// that the key's limit permits prefetching.
func (c *Cache) Find(now time.Duration, name []byte, mayPrefetch bool) (quota.Key, Handle) {
	if c == nil || len(name) > MaxKey {
		return quota.Key(name), Handle{}
	}
	h := hash(name)
	found := c.shards[h%shards].find(now, name, h, mayPrefetch)
	if found.entry != nil {
		return found.entry.key, found // reusing the string saves an allocation
	}
	return quota.Key(name), found
}

// Query is some asks that are all charged, or none.
type Query struct {
	At      time.Duration // when the request came
	Asks    []bucket.Ask
	Handles []Handle // for each ask. If it is empty, the cache learns only of refunds
	// Checked is set before Learn if the store has denied a request with several limits.
	Checked Combination

	invalidations uint64 // of the cache, before the store was asked
}

// Answer is what the cache says to a Query.
type Answer uint8

const (
	Miss   Answer = iota // the store must be asked. The asks now say what to prefetch
	Paid                 // prefetched tokens have paid for all asks
	Denied               // the store would deny some asks. The verdicts on the others are zero
)

// Answer decides a query from the cache if it can, and then fills verdicts, which has an element for each ask.
func (c *Cache) Answer(q *Query, verdicts []bucket.Verdict) Answer {
	switch {
	case len(q.Handles) == 0:
		return Miss
	case q.deny(verdicts):
		q.invalidations = c.invalidations.Load() // the caller may still ask the store: see combination.go
		return Denied
	case q.pay(verdicts):
		return Paid
	}
	q.invalidations = c.invalidations.Load()
	return Miss
}

// Learn updates the cache with the store's verdicts on a query: it keeps prefetched tokens and new denials, and drops
// outdated ones. It must also be called after a store error, with answered false, to end a prefetch in flight.
func (c *Cache) Learn(q *Query, verdicts []bucket.Verdict, answered bool) {
	keepsDenials := answered && q.IsWorthKeeping(verdicts)
	for i := range q.Asks {
		a, found := &q.Asks[i], Handle{}
		if len(q.Handles) > 0 {
			found = q.Handles[i]
		}
		var v *bucket.Verdict
		if answered {
			v = &verdicts[i]
		}
		if a.Prefetch > 0 {
			found.entry.prefetch.fetched(q.At, v)
		}
		switch {
		case a.Cost < 0:
			c.Forget(a.Key) // even after an error, because the refund may have been applied
		case v == nil:
		case !v.Admitted && keepsDenials:
			d := &denial{at: q.At, cost: a.Cost, bucket: BalanceOf(v)}
			if q.Checked.Denials > 0 {
				d.checks = []check{{q.Checked, q.At}}
			}
			c.keep(a.Key, d, q.invalidations)
		case found.entry != nil:
			found.entry.denial.Store(nil) // the bucket has fewer tokens now than its snapshot
		}
	}
}

// IsWorthKeeping reports whether the store has denied a key that was also requested a moment before.
func (q *Query) IsWorthKeeping(verdicts []bucket.Verdict) bool {
	for i, h := range q.Handles {
		if h.asked && !verdicts[i].Admitted {
			return true
		}
	}
	return false
}

// BalanceOf reconstructs the state of a bucket from a verdict on it.
func BalanceOf(v *bucket.Verdict) bucket.Balance {
	return bucket.Balance{
		Holding: v.Holding, Level: v.Level, Unspent: v.Unspent, Capacity: v.Capacity, Epoch: v.Epoch,
		Reset: v.Full, Fresh: v.Fresh, Wait: v.Retry,
	}
}

// Forget is called when a bucket may have gained tokens. It drops the key's cached denial, and keeps the store calls in
// flight from caching new ones.
func (c *Cache) Forget(k quota.Key) {
	if c != nil {
		c.invalidations.Add(1)
		c.Drop(k)
	}
}

// Drop removes a key's cached denial. Unlike Forget, it does not affect calls in flight.
func (c *Cache) Drop(k quota.Key) {
	if c == nil {
		return
	}
	s := &c.shards[hash(k)%shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.entries[k]; e != nil {
		e.denial.Store(nil)
	}
}

// ForgetAll is Forget for all keys.
func (c *Cache) ForgetAll() { c.clear(false) }

// Clear is ForgetAll, and also drops the prefetched tokens, except those of requests in flight.
func (c *Cache) Clear() { c.clear(true) }

func (c *Cache) clear(prefetched bool) {
	if c == nil {
		return
	}
	c.invalidations.Add(1)
	for i := range c.shards {
		s := &c.shards[i]
		s.mu.Lock()
		if prefetched {
			s.entries = nil
		}
		for _, e := range s.entries {
			e.denial.Store(nil)
		}
		s.mu.Unlock()
	}
}
