package coldstart

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// Places limits how many requests wait. It is safe for concurrent use.
type Places struct {
	mu      sync.Mutex
	free    int
	waitFor map[quota.Key]int // how many requests wait for each key, never 0
}

// NewPlaces returns n free places.
func NewPlaces(n int) *Places { return &Places{free: n, waitFor: make(map[quota.Key]int)} }

// Enter reports whether one more request may wait for some keys, and counts it. The requests for one key can take half of
// the places that are free, so that one busy client leaves some for all others.
func (p *Places) Enter(keys []quota.Key) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, k := range keys {
		if 2*p.waitFor[k] >= p.free {
			return false
		}
	}
	for _, k := range keys {
		p.waitFor[k]++
	}
	p.free--
	return true
}

// Leave frees the place of a request that has entered.
func (p *Places) Leave(keys []quota.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, k := range keys {
		if p.waitFor[k]--; p.waitFor[k] == 0 {
			delete(p.waitFor, k)
		}
	}
	p.free++
}

// Free returns how many places are free.
func (p *Places) Free() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.free
}
