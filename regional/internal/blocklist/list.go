// Package blocklist holds an agent's list of blocked keys, whose requests are denied.
//
//	leader ──Take──► List ──► decisions
//	                  ▲│
//	                  │▼ Sync
//	            the region's store
//
// Every agent asks the leader itself, and decides from memory. So blocks apply and change while the store is
// unavailable. The store has a copy for agents that start, or that do not reach the leader. An agent that finds an
// older copy there, or none, writes its own.
//
// Invariant: blocks are replaced only by an answer of the leader, or by a copy of a later answer.
package blocklist

import (
	"cmp"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Stamp is the version of a list. Config is compared first: a restore from a backup can lower Index, but raises the
// configuration's version.
type Stamp struct{ Config, Index uint64 }

func (s Stamp) compare(o Stamp) int {
	return cmp.Or(cmp.Compare(s.Config, o.Config), cmp.Compare(s.Index, o.Index))
}

// List holds the blocks in shards with checksums, so that only changed shards are fetched. It is safe for concurrent
// use.
type List struct {
	use     func(Contents)
	changed chan struct{} // signals that the store's copy is outdated

	mu sync.Mutex
	state
	index *rules.Blocks
}

// state is the blocks at one moment.
type state struct {
	stamp  Stamp // zero before anything is known
	shards [quota.BlockShards]quota.BlockShard
}

// Contents is what a list has.
type Contents struct {
	Blocks *rules.Blocks
	// Count is the number of blocks and bans.
	Count int
	// ShadowSwitches are those of all regions.
	ShadowSwitches []quota.Block
}

// New returns an empty list. It calls use after each change, one call at a time.
func New(use func(Contents)) *List {
	return &List{use: use, changed: make(chan struct{}, 1)}
}

func (l *List) now() state {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state
}

// Sums returns the checksum of each shard, for a request to the leader.
func (l *List) Sums() []uint64 {
	h := l.now().head()
	return h.Sums[:]
}

// Changed signals that the leader has changed the list, so that Sync is due.
func (l *List) Changed() <-chan struct{} { return l.changed }

// Take takes the leader's answer to a request with these sums: the shards that differ, by number. It is dropped if
// the list has changed since the request. The leader has proven that it leads, so its stamp counts even if it seems older.
func (l *List) Take(sums []uint64, config, index uint64, shards map[int]quota.BlockShard) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.head().Sums != [quota.BlockShards]uint64(sums) {
		return
	}
	if l.replace(Stamp{config, index}, shards); len(shards) > 0 {
		select {
		case l.changed <- struct{}{}:
		default:
		}
	}
}

// replace installs some shards, and publishes the new index to decisions. The caller holds the lock.
func (l *List) replace(stamp Stamp, shards map[int]quota.BlockShard) {
	if l.stamp = stamp; len(shards) == 0 {
		return
	}
	for i, s := range shards {
		l.shards[i] = s
	}
	var c Contents
	l.index = l.index.With(func(yield func(quota.Block) bool) {
		for i := range l.shards {
			for _, b := range l.shards[i].Blocks {
				if rules.IsShadowSwitch(b.Key) {
					c.ShadowSwitches = append(c.ShadowSwitches, b)
					continue
				}
				if c.Count++; !yield(b) {
					return
				}
			}
		}
	})
	c.Blocks = l.index
	l.use(c)
}
