// Package uses collects an agent's usage of local-first rate limits, and reports it to the leader. Each region enforces
// the whole of such a limit by itself, so these reports are how it learns what the others have admitted.
//
//	Counter.Add ──► Reporter.Report ──► leader ──► Reporter.Receive ──► ceilings for the region's buckets
//
// Reporting is best effort and at most once. Usage that is too old, does not fit or gets no answer is dropped, and its
// requests are "uncounted": they were charged in this region, but not globally. All times are of the agent's monotonic
// clock, unless a comment says otherwise.
package uses

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxKeys is how many keys a counter holds, in about 10 MB.
	maxKeys = 65_536
	shards  = 16
	// staleAfter is the age at which usage is dropped, because it would be too old when it reaches the leader.
	staleAfter = 1500 * time.Millisecond
)

// Use is what was admitted of a key under one limit.
type Use struct {
	Key   quota.Key
	Limit quota.Capacity
	// Tokens are the costs, less refunds.
	Tokens   quota.Tokens
	Requests int64
	// FullAt is when the region's bucket is full.
	FullAt time.Duration
}

// Counter sums the usage of each key since the last report, in bounded memory. It is sharded to reduce lock contention.
// It is safe for concurrent use, and the zero value is empty.
type Counter struct {
	shards             [shards]shard
	counted, uncounted atomic.Int64
}

type shard struct {
	mu    sync.Mutex
	index map[quota.Key]int // in uses
	uses  []Use
	since time.Duration // of the oldest usage
}

// Add merges usage into its key's sum. If the key is new and its shard is full, the usage is dropped as uncounted.
// crowded says that the counter now has about half the keys that fit into a report, which should leave at once.
func (t *Counter) Add(now time.Duration, u Use) (crowded bool) {
	s := &t.shards[hash(u.Key)%shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	t.dropStale(now, s)
	if len(s.uses) == 0 || now < s.since {
		s.since = now
	}
	i, known := s.index[u.Key]
	switch {
	case known && s.uses[i].Limit == u.Limit:
		s.uses[i].add(u)
	case len(s.uses) >= maxKeys/shards:
		t.uncounted.Add(u.Requests)
	default:
		if s.index == nil {
			s.index = map[quota.Key]int{}
		}
		s.index[u.Key] = len(s.uses)
		s.uses = append(s.uses, u)
		return len(s.uses) == maxReported/2/shards
	}
	return false
}

func (u *Use) add(more Use) {
	u.Tokens = min(max(u.Tokens+more.Tokens, -quota.MaxTokens), quota.MaxTokens)
	u.Requests += more.Requests
	if more.Tokens < 0 || more.FullAt > u.FullAt { // concurrent requests come in any order
		u.FullAt = more.FullAt
	}
}

// Counts returns the number of requests that the leader has counted, and of those that it has not.
func (t *Counter) Counts() (counted, uncounted int64) { return t.counted.Load(), t.uncounted.Load() }

// waiting returns the number of keys that wait for a report, and when the oldest usage was.
func (t *Counter) waiting(now time.Duration) (keys int, since time.Duration) {
	since = now
	t.eachShard(now, func(s *shard) {
		keys += len(s.uses)
		since = min(since, s.since)
	})
	return keys, since
}

// take empties the counter. It returns the usage, and when the oldest was.
func (t *Counter) take(now time.Duration) (all []Use, since time.Duration) {
	since = now
	t.eachShard(now, func(s *shard) {
		all = append(all, s.uses...)
		since = min(since, s.since)
		s.empty()
	})
	return all, since
}

// eachShard calls f with each shard that has fresh usage, and holds its lock.
func (t *Counter) eachShard(now time.Duration, f func(*shard)) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		t.dropStale(now, s)
		if len(s.uses) > 0 {
			f(s)
		}
		s.mu.Unlock()
	}
}

func (t *Counter) dropStale(now time.Duration, s *shard) {
	if len(s.uses) > 0 && now-s.since > staleAfter {
		t.uncounted.Add(requestsOf(s.uses))
		s.empty()
	}
}

func (s *shard) empty() {
	clear(s.index)
	clear(s.uses)
	s.uses = s.uses[:0]
}

func requestsOf(all []Use) (n int64) {
	for i := range all {
		n += all[i].Requests
	}
	return n
}

// hash is FNV-1a, so that a simulation can be replayed.
func hash(k quota.Key) uint32 {
	h := uint32(2166136261)
	for i := range len(k) {
		h = (h ^ uint32(k[i])) * 16777619
	}
	return h
}
