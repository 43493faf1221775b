package remotecharge

import (
	"hash/fnv"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// Demand decays within the limit's fill time, kept between these bounds.
	minMemory = 5 * time.Second
	maxMemory = time.Minute
	// denialWeight is how many times a denied request counts, because it shows that the reserve was too small.
	denialWeight = 4
	// maxNetReceivedRequests bounds history.netReceived.
	maxNetReceivedRequests = 8

	// Reserves remembers about the last shardCount * generationSize keys of each kind, in at most 6 MB.
	shardCount     = 32
	generationSize = 512
)

// Reserves decides how much of a bucket its region keeps from remote charges: what its own requests have lately asked
// for in one fill time, up to its standing share. Under 10 a second with a share of 3, a region with 2 requests a
// second keeps 2 tokens. It pays from its reserve only as much as others have paid for its own requests.
//
// Reserves is safe for concurrent use, and the zero value is empty.
type Reserves struct {
	shards [shardCount]shard
	// chargedUntil is the latest history.chargedUntil of all keys.
	chargedUntil atomic.Int64
}

// shard keeps the keys with requests of this region apart, so that no flood of remote charges can evict a reserve.
type shard struct {
	mu           sync.Mutex
	own, foreign generations
}

// generations has the most recent keys, by their hashes.
type generations struct{ young, old map[uint64]history }

// holder returns the youngest generation that has a key, nil if none does.
func (g *generations) holder(hash uint64) map[uint64]history {
	if _, ok := g.young[hash]; ok {
		return g.young
	}
	if _, ok := g.old[hash]; ok {
		return g.old
	}
	return nil
}

func (g *generations) put(hash uint64, h history) {
	if len(g.young) >= generationSize {
		g.young, g.old = g.old, g.young
		clear(g.young)
	}
	if g.young == nil {
		g.young = map[uint64]history{}
	}
	g.young[hash] = h
}

// history is the recent past of one key at this agent.
type history struct {
	demand float64 // decays exponentially
	at     time.Duration
	// netReceived is what others have paid for this region, less what it has paid for them.
	netReceived quota.Tokens
	// chargedUntil is when the buckets have refilled after the key's last remote charge, in either direction.
	chargedUntil time.Duration
}

// Use names a key at a time.
type Use struct {
	Now   time.Duration
	Key   quota.Key
	Limit quota.Capacity
}

func (u Use) fillTime() time.Duration {
	fill, _ := u.Limit.TimeTo(0, u.Limit.Burst)
	return fill.Duration()
}

func (u Use) memory() time.Duration { return min(max(u.fillTime(), minMemory), maxMemory) }

// update brings a key's history up to date, stores what change makes of it, and returns that.
func (r *Reserves) update(u Use, change func(history) history) history {
	hasher := fnv.New64a()
	hasher.Write([]byte(u.Key))
	hash := hasher.Sum64()
	s := &r.shards[hash%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	own := s.own.holder(hash)
	h := own[hash]
	if own == nil {
		h = s.foreign.holder(hash)[hash]
	}
	if u.Now > h.at {
		h.demand *= math.Exp(-float64(u.Now-h.at) / float64(u.memory()))
		h.at = u.Now
	}
	changed := change(h)
	switch {
	case changed.demand > h.demand:
		s.own.put(hash, changed)
	case own != nil:
		own[hash] = changed
	default:
		s.foreign.put(hash, changed)
	}
	return changed
}

// AnyCharged reports whether any key has lately had a remote charge. Unlike Decided, it takes no lock.
func (r *Reserves) AnyCharged(now time.Duration) bool {
	return now < time.Duration(r.chargedUntil.Load())
}

// extendCharged raises chargedUntil.
func (r *Reserves) extendCharged(until time.Duration) {
	for {
		before := r.chargedUntil.Load()
		if int64(until) <= before || r.chargedUntil.CompareAndSwap(before, int64(until)) {
			return
		}
	}
}

// Decided notes a request of this region. It reports whether the key has lately had a remote charge.
func (r *Reserves) Decided(u Use, cost quota.Tokens, admitted bool) (charged bool) {
	demand := float64(cost)
	if !admitted {
		demand *= denialWeight
	}
	h := r.update(u, func(h history) history {
		h.demand += demand
		return h
	})
	return u.Now < h.chargedUntil
}

// Received notes that another bucket has paid for a request of this region.
func (r *Reserves) Received(u Use, cost quota.Tokens) {
	r.update(u, func(h history) history {
		h.netReceived = max(h.netReceived, min(h.netReceived+cost, maxNetReceivedRequests*cost))
		return h
	})
}

// Paid notes that this region has paid for another.
func (r *Reserves) Paid(u Use, cost quota.Tokens) {
	r.update(u, func(h history) history {
		h.netReceived = max(0, h.netReceived-cost)
		return h
	})
}

// ForCharge notes a remote charge from or to this region, and returns the level that its bucket keeps. An agent sees
// only its own requests, and assumes that each of the region's agents has as many.
func (r *Reserves) ForCharge(u Use, share quota.Tokens, agents int64) quota.Tokens {
	h := r.update(u, func(h history) history {
		if u.Now >= h.chargedUntil {
			h.netReceived = 0
		}
		h.chargedUntil = u.Now + max(u.fillTime(), 2*minMemory)
		return h
	})
	r.extendCharged(h.chargedUntil)
	perFill := h.demand * float64(agents) * min(1, float64(u.fillTime())/float64(u.memory()))
	need := quota.Tokens(math.Round(min(perFill, float64(share))/float64(quota.Token))) * quota.Token
	return max(0, need-h.netReceived)
}
