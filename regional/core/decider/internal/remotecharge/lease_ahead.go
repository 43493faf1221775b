package remotecharge

import (
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// leaseTakes is about how long all parts of a lease take to arrive.
	leaseTakes = time.Second
	// minHeadStart lets the requests of one page be charged remotely, however near the coordinators are.
	minHeadStart = 50 * time.Millisecond
	// maxAhead bounds the keys of LeasesAhead.
	maxAhead = 4096
)

// LeasesAhead remembers for which keys the agent has asked for a lease before their buckets were empty. Once that has a
// head start, a remote charge would be no faster, and would find the other shares recalled. It is safe for concurrent
// use, and the zero value is empty.
type LeasesAhead struct {
	mu      sync.Mutex
	askedAt map[quota.Key]time.Duration
}

// Asked notes that a key's bucket has run low.
func (a *LeasesAhead) Asked(now time.Duration, k quota.Key) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.askedAt == nil || len(a.askedAt) >= maxAhead {
		a.askedAt = map[quota.Key]time.Duration{}
	}
	if at, ok := a.askedAt[k]; !ok || now-at >= leaseTakes {
		a.askedAt[k] = now
	}
}

// IsNearer reports whether a key's lease will come sooner than the result of a remote charge.
func (a *LeasesAhead) IsNearer(now time.Duration, k quota.Key, roundTrip time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	at, ok := a.askedAt[k]
	return ok && now-at >= max(minHeadStart, roundTrip/3) && now-at < leaseTakes
}
