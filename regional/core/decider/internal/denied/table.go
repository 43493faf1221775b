// Package denied remembers the costs that an agent has denied, because two later requests of a gateway depend on them:
// its next probe, and its refund. The memory is bounded.
package denied

import (
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// MaxKeys bounds the keys of a Probes, and those of a Refunds. The least recently used ones are dropped.
	MaxKeys = 1 << 16
	shards  = 16
)

// record is what a table has of a key. It is zero for an unknown key.
type record struct {
	until time.Duration
	cost  quota.Tokens
	// shareAt is when Probes may next write the record to the store.
	shareAt time.Duration
	// refunds is Refunds' count of the refunds that have met a denial, less the refunds of 0.
	refunds int
}

// table holds records until they expire, by the hash of their key. The zero value is empty.
type table struct {
	inUse  atomic.Bool // so that requests take no lock until something is denied
	shards [shards]shard
}

type shard struct {
	mu      sync.Mutex
	records *simplelru.LRU[uint64, record]
}

var seed = maphash.MakeSeed()

// find returns the record of a key.
func (t *table) find(now time.Duration, k quota.Key) (found record) {
	if t.inUse.Load() {
		t.update(now, k, func(r record) record {
			found = r
			return r
		})
	}
	return found
}

// update replaces the record of a key by the result of change.
func (t *table) update(now time.Duration, k quota.Key, change func(record) record) {
	hash := maphash.String(seed, string(k))
	s := &t.shards[hash%shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.records == nil {
		s.records, _ = simplelru.NewLRU[uint64, record](MaxKeys/shards, nil) // it fails only for a size below 1
		t.inUse.Store(true)
	}
	r, _ := s.records.Peek(hash)
	if r.until <= now {
		r = record{}
	}
	if r = change(r); r.until > now {
		s.records.Add(hash, r)
	} else {
		s.records.Remove(hash)
	}
}
