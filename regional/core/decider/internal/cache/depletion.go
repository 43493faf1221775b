package cache

import (
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// The store's check of a combination also says that some of its limits had enough tokens. Another request can take
// them a moment later, and that limit may then have the longest wait. So a combination's fingerprint includes how often
// each key was depleted, and an outdated check matches nothing. Other agents' charges show after denialLife.

// watchCells is the size of the table of watches. Keys that share a cell only cause needless checks.
const watchCells = 1024

// watch detects that a key has become too low for a combination.
type watch struct {
	// cost is the highest that has fitted in a combination since the last depletion, or 0.
	cost       atomic.Int64
	depletions atomic.Uint64
}

func (w *watch) raise(cost quota.Tokens) {
	for {
		had := w.cost.Load()
		if had >= int64(cost) || w.cost.CompareAndSwap(had, int64(cost)) {
			return
		}
	}
}

// Charged is called with what the store has left of a key after a charge.
func (c *Cache) Charged(k quota.Key, left quota.Tokens) {
	if c == nil {
		return
	}
	w := &c.watches[hash(k)%watchCells]
	if int64(max(0, left)) < w.cost.Load() {
		w.cost.Store(0)
		w.depletions.Add(1)
	}
}
