package ledger

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// querySplits has the splits that queries have needed since the roster last changed. Queries run concurrently, and only
// on some nodes, so they must not add to the splits of the accounts.
type querySplits struct {
	mu     sync.Mutex
	splits *splits
}

func (q *querySplits) of(k quota.Key, ro *roster) *split {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.splits == nil {
		q.splits = newSplits(ro)
	}
	return q.splits.of(k)
}
