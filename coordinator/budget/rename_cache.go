package budget

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// renameCache remembers translations between old keys and their successors. Each takes several lookups in the rules,
// and a round needs it many times for the same customer. Results depend only on the configuration and the moves, so
// the cache is replaced when these change. The zero value caches nothing.
type renameCache struct {
	successors *memo[quota.Key, quota.Key]
	oldKeys    *memo[keyInLineage, []oldKey]
}

type keyInLineage struct {
	key     quota.Key
	lineage *rules.Lineage
}

func newRenameCache() renameCache {
	return renameCache{new(memo[quota.Key, quota.Key]), new(memo[keyInLineage, []oldKey])}
}

// maxMemo is enough for the few shards that the regions' rounds work on at a time.
const maxMemo = 6 * MaxAccounts / Shards

// memo caches the results of a pure function, and starts again when it is full. A nil memo caches nothing.
type memo[K comparable, V any] struct {
	// mu is for readers of the books, which can be concurrent.
	mu      sync.Mutex
	results map[K]V
}

// get returns compute(k), which the caller must not change.
func (m *memo[K, V]) get(k K, compute func(K) V) V {
	if m == nil {
		return compute(k)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if v, ok := m.results[k]; ok {
		return v
	}
	if m.results == nil {
		m.results = map[K]V{}
	}
	if len(m.results) == maxMemo {
		clear(m.results)
	}
	v := compute(k)
	m.results[k] = v
	return v
}
