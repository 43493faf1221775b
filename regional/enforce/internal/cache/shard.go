package cache

import (
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// copyShard has the copies of some keys, and knows which of these keys are busy.
type copyShard struct {
	mu     sync.Mutex
	denied generations[*denial]
	busy   generations[*prefetch]
	// heat counts the requests for keys that are not busy yet. Keys can share a cell. Then tokens
	// are also prefetched for a key that is not busy, which does no harm.
	heat [heatCells]heat
}

// heat is a number of requests in one heatSpan.
type heat struct{ span, count uint32 }

const (
	copyShards = 32
	heatCells  = 256
	// heatSpan is the time in which requests for a key are counted.
	heatSpan = 100 * time.Millisecond
	// hot is how many requests in it make a key busy.
	hot = 16
	// At most maxPrefetches keys are busy at one time. They take at most 10 MB, usually 1 % of that.
	maxPrefetches = 8192
	// prefetchLife is how long a busy key without requests is kept at least.
	prefetchLife = 10 * time.Second
)

// count counts a request for a key that is not among the young ones. It returns the key's prefetched
// tokens, nil if it is not busy.
func (s *copyShard) count(now time.Duration, key []byte, h uint32) *prefetch {
	pf := s.busy.get(now, prefetchLife, key)
	if pf == nil {
		cell := &s.heat[h%heatCells]
		if span := uint32(now / heatSpan); cell.span != span {
			*cell = heat{span: span}
		}
		if cell.count++; cell.count < hot || s.busy.len() >= maxPrefetches/copyShards {
			return nil
		}
		pf = &prefetch{key: quota.Key(key)}
	}
	s.busy.put(pf.key, pf)
	return pf
}

// hash is FNV-1a, so that a simulation can be replayed.
func hash[T ~string | ~[]byte](key T) uint32 {
	h := uint32(2166136261)
	for i := range len(key) {
		h = (h ^ uint32(key[i])) * 16777619
	}
	return h
}

// generations is a map that forgets old entries. It drops the older half as a whole when the
// younger half has reached a given age. So it costs no work to forget an entry, and memory is freed
// even if no new entries come (case K96).
type generations[T any] struct {
	young, old map[quota.Key]T
	rotated    time.Duration // when old was last dropped
}

// get returns the entry of a key, and the zero T for none. It drops old entries: they live for life at
// least, and for less than twice that.
func (g *generations[T]) get(now, life time.Duration, key []byte) T {
	if age := now - g.rotated; age >= life {
		g.young, g.old, g.rotated = nil, g.young, now
		if age >= 2*life {
			g.old = nil
		}
	}
	if v, ok := g.young[quota.Key(key)]; ok {
		return v
	}
	return g.old[quota.Key(key)]
}

func (g *generations[T]) len() int { return len(g.young) + len(g.old) }

func (g *generations[T]) put(k quota.Key, v T) {
	if g.young == nil {
		g.young = make(map[quota.Key]T)
	}
	g.young[k] = v
}

func (g *generations[T]) clear() { g.young, g.old = nil, nil }
