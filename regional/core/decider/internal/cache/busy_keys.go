package cache

import (
	"maps"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// shard is one lock stripe of the cache, with its admission policy. Most keys are requested rarely, and must not cost
// an allocation. So a fixed table of counters finds those that deserve an entry: 16 requests in one span of 100 ms make
// a key busy, which turns on prefetching. A denial is already cached for a key that is requested twice in short order.
type shard struct {
	mu      sync.Mutex
	entries map[quota.Key]*entry
	swept   time.Duration
	// heat counts the requests for keys that are not busy yet. Keys can share a cell. Then tokens
	// are also prefetched for a key that is not busy, which does no harm.
	heat [heatCells]heat
}

// heat is one counter: the number of its heatSpan, the requests in that span, and the hash of the last key.
type heat struct{ span, count, last uint32 }

const (
	shards    = 32
	heatCells = 256
	// heatSpan is the time in which requests for a key are counted.
	heatSpan = 100 * time.Millisecond
	// hot is how many requests in it make a key busy.
	hot = 16
	// busyFor is how long a key stays busy without requests.
	busyFor = 10 * time.Second
	// maxEntries bounds the cache to 40 MB; it usually takes 1 % of that. From maxDenials entries on, denials create no
	// more, so that the rest is left for busy keys.
	maxEntries, maxDenials = 32_768, 24_576
)

// find counts a request for the key name, whose hash is h, and returns its handle. It creates an entry if the key has
// become busy. Once in each denialLife, it also evicts the entries that are neither busy nor hold a valid denial.
func (s *shard) find(now time.Duration, name []byte, h uint32, mayPrefetch bool) Handle {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now-s.swept >= denialLife { // also if no new entries come, so that memory is freed
		s.swept = now
		maps.DeleteFunc(s.entries, func(_ quota.Key, e *entry) bool { return now >= e.busyUntil && !e.denial.Load().holds(now) })
	}
	e := s.entries[quota.Key(name)]
	if e == nil || now >= e.busyUntil {
		cell, span := &s.heat[h/shards%heatCells], uint32(now/heatSpan)
		asked := e != nil || cell.last == h && span-cell.span <= 1
		if cell.last = h; cell.span != span {
			cell.span, cell.count = span, 0
		}
		if mayPrefetch {
			cell.count++
		}
		if !mayPrefetch || cell.count < hot || e == nil && len(s.entries) >= maxEntries/shards {
			return Handle{entry: e, asked: asked}
		}
		e = s.entryOf(quota.Key(name))
	}
	e.busyUntil = now + busyFor
	return Handle{entry: e, asked: true, mayPay: mayPrefetch}
}

// entryOf returns the entry of a key, which it adds if there is none.
func (s *shard) entryOf(k quota.Key) *entry {
	if s.entries == nil {
		s.entries = make(map[quota.Key]*entry)
	}
	if s.entries[k] == nil {
		s.entries[k] = &entry{key: k}
	}
	return s.entries[k]
}

// hash is FNV-1a, so that a simulation can be replayed.
func hash[T ~string | ~[]byte](key T) uint32 {
	h := uint32(2166136261)
	for i := range len(key) {
		h = (h ^ uint32(key[i])) * 16777619
	}
	return h
}
