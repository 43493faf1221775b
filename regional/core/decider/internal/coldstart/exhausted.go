package coldstart

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A denied request normally waits for a larger lease. This file turns that off for a key that is flooded: its clients
// exceed the global limit, so waiting would only delay their denials, and load the store with polls.
//
// A key becomes exhausted when a request is still denied after its wait. Each further denial extends that state. It
// ends when the denials slow down, or when plenty of the global limit is left again.

const (
	// exhaustedFor is the longest time for which a key stays exhausted after its last denial.
	exhaustedFor = time.Second
	// busyRate is the size of a limit, in requests a second, above which one denial counts for all of exhaustedFor.
	busyRate = 20
	// floodDenials is how many denials a second keep a smaller limit exhausted. With fewer, a token may lie unused in
	// another region, and then a wait does fetch it.
	floodDenials = 8
)

// Exhaust records that a request was still denied after waiting for a key. rate is the limit in requests a second.
func (k *Keys) Exhaust(now time.Duration, key quota.Key, rate float64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.exhaustedUntil == nil {
		k.exhaustedUntil = make(map[quota.Key]time.Duration)
	}
	if len(k.exhaustedUntil) < maxCold {
		k.prolong(now, key, rate)
	}
}

// staysExhausted counts a denial, and reports whether its key is exhausted. The caller holds the lock.
func (k *Keys) staysExhausted(now time.Duration, d Denial) bool {
	if now >= k.exhaustedUntil[d.Key] || d.Plenty {
		delete(k.exhaustedUntil, d.Key)
		return false
	}
	k.prolong(now, d.Key, d.Rate)
	return true
}

// prolong extends a key's exhaustion for one denial: by 1 s, or 125 ms for a small limit, to at most 1 s from now.
func (k *Keys) prolong(now time.Duration, key quota.Key, rate float64) {
	by := exhaustedFor
	if rate <= busyRate {
		by = time.Second / floodDenials
	}
	from := max(now, k.exhaustedUntil[key])
	k.exhaustedUntil[key] = min(from+by, now+exhaustedFor)
}
