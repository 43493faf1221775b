// Package cache answers from copies of the store's buckets, where that cannot break a limit. A copy
// is used for 0.1 seconds at most. There are two kinds:
//
//   - A bucket that denied is copied as it was. The copy denies what the bucket would deny (denial.go).
//   - For a busy key, the agent prefetches tokens from the bucket. They pay for requests (prefetch.go).
//
// Without a copy that can answer, the store is asked. So a lost copy neither admits nor denies
// anything.
package cache

import (
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Cache has the copies of some buckets. It is safe for concurrent use. A nil Cache has none, and keeps none.
//
// Each limit of a request calls Find. Then Answer is called for all of them together, and after a Miss the store and Learn.
type Cache struct {
	// invalidations counts the events that drop copies of buckets that denied. If one happens while
	// an answer is on its way, the answer may be older than the event, and is not copied.
	invalidations atomic.Uint64
	shards        [copyShards]copyShard
}

const (
	// MaxKey is the longest key with copies.
	MaxKey = 512
	// ClockError is by how much two clocks may differ: 1/50, twice 1 %.
	ClockError = 50
)

// Copies has the copies of one bucket. Each may be nil.
type Copies struct {
	denial    *denial
	prefetch  *prefetch
	paidUntil time.Duration // when the prefetched tokens expire that have paid, 0 if none have
}

// WithoutTokens returns the copies that can only deny.
func (c Copies) WithoutTokens() Copies { return Copies{denial: c.denial} }

// Find returns the copies of the bucket with a name, and the name as a key. countable says that
// tokens may be prefetched for the key. The request then counts for how busy the key is.
func (c *Cache) Find(now time.Duration, name []byte, countable bool) (quota.Key, Copies) {
	if c == nil || len(name) > MaxKey {
		return quota.Key(name), Copies{}
	}
	var found Copies
	h := hash(name)
	s := &c.shards[h%copyShards]
	s.mu.Lock()
	found.denial = s.denied.get(now, denialLife, name)
	if countable {
		if found.prefetch = s.busy.young[quota.Key(name)]; found.prefetch == nil {
			found.prefetch = s.count(now, name, h/copyShards)
		}
	}
	s.mu.Unlock()
	switch {
	case found.prefetch != nil: // its key needs no new memory
		return found.prefetch.key, found
	case found.denial != nil:
		return found.denial.key, found
	}
	return quota.Key(name), found
}

// Query is some asks that are all charged, or none.
type Query struct {
	At     time.Duration // when the request came
	Asks   []bucket.Ask
	Copies []Copies // for each ask. If it is empty, the cache learns only of refunds

	invalidations uint64 // of the cache, before the store was asked
}

// Answer is what the cache says to a Query.
type Answer uint8

const (
	Miss   Answer = iota // the store must be asked. The asks now say what to prefetch
	Paid                 // prefetched tokens have paid for all asks
	Denied               // the store would deny some asks. The verdicts on the others are zero
)

// Answer answers a query from copies if it can, and then sets a verdict for each ask.
func (c *Cache) Answer(q *Query, verdicts []bucket.Verdict) Answer {
	switch {
	case len(q.Copies) == 0:
		return Miss
	case q.deny(verdicts):
		return Denied
	case q.pay(verdicts):
		return Paid
	}
	q.invalidations = c.invalidations.Load()
	return Miss
}

// Learn makes copies from the store's verdicts on a query, and drops those that they make wrong. answered is false after an error.
func (c *Cache) Learn(q *Query, verdicts []bucket.Verdict, answered bool) {
	for i := range q.Asks {
		a, found := &q.Asks[i], Copies{}
		if len(q.Copies) > 0 {
			found = q.Copies[i]
		}
		var v *bucket.Verdict
		if answered {
			v = &verdicts[i]
		}
		if a.Prefetch > 0 {
			found.prefetch.fetched(q.At, v)
		}
		switch {
		case a.Cost < 0:
			c.Forget(a.Key) // also if nobody knows whether the tokens were given back
		case v == nil || len(q.Copies) == 0:
		case !v.Admitted:
			c.add(&denial{key: a.Key, at: q.At, cost: a.Cost, bucket: BalanceOf(v)}, q.invalidations)
		case found.denial != nil:
			c.Drop(a.Key) // the bucket has fewer tokens now than its copy
		}
	}
}

// BalanceOf returns the bucket that a verdict is about.
func BalanceOf(v *bucket.Verdict) bucket.Balance {
	return bucket.Balance{
		Holding: v.Holding, Level: v.Level, Unspent: v.Unspent, Capacity: v.Capacity, Epoch: v.Epoch,
		Reset: v.Full, Fresh: v.Fresh, Wait: v.Retry,
	}
}

// Forget says that a bucket may have more tokens than before. It drops the copy that denies.
func (c *Cache) Forget(k quota.Key) {
	if c != nil {
		c.invalidations.Add(1)
		c.Drop(k)
	}
}

// Drop drops the copy of a bucket that denies.
func (c *Cache) Drop(k quota.Key) {
	if c == nil {
		return
	}
	s := &c.shards[hash(k)%copyShards]
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.denied.young, k)
	delete(s.denied.old, k)
}

// ForgetAll is Forget for all keys.
func (c *Cache) ForgetAll() { c.clear(false) }

// Clear is ForgetAll, and also drops the prefetched tokens, except those of requests that are on their way.
func (c *Cache) Clear() { c.clear(true) }

func (c *Cache) clear(prefetched bool) {
	if c == nil {
		return
	}
	c.invalidations.Add(1)
	for i := range c.shards {
		s := &c.shards[i]
		s.mu.Lock()
		s.denied.clear()
		if prefetched {
			s.busy.clear()
		}
		s.mu.Unlock()
	}
}
