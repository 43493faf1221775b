package outage

import (
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Denials remembers the levels of the buckets that the store has recently denied, and the debts of local-first keys
// that the leader reports during an outage. Under on_store_failure: local_full, in-memory buckets start full, so
// without it an outage would give a fresh burst to a client who is over the limit. It can be stale, as after a refund
// through another agent, so only the fallback reads it. It is safe for concurrent use, and the zero value is empty.
type Denials struct {
	inUse atomic.Bool // so that requests pay no lock while nobody is denied

	mu sync.Mutex
	// Two generations, by key hash, approximate an LRU: when newer is full, it replaces older.
	newer, older map[uint64]lastLevel
}

// lastLevel is the level of the store's bucket at a denial. retry is how long the denied cost had to wait.
type lastLevel struct {
	level     quota.Tokens
	at, retry quota.Micros
}

// maxDenials bounds the keys in Denials.
const maxDenials = 1 << 16

var denialSeed = maphash.MakeSeed()

func hashOf(k quota.Key) uint64 { return maphash.String(denialSeed, string(k)) }

// Note records a denial for lack of tokens. An admission, or a denial by a failure policy, clears the key instead.
func (d *Denials) Note(now time.Duration, k quota.Key, v *bucket.Verdict) {
	if v.Admitted || v.Holding == bucket.Denied {
		d.Forget(k)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.newer == nil || len(d.newer) >= maxDenials/2 {
		d.older = d.newer
		d.newer = map[uint64]lastLevel{}
	}
	d.newer[hashOf(k)] = lastLevel{level: v.Level, at: quota.MicrosOf(now) - v.Unspent, retry: v.Retry}
	d.inUse.Store(true)
}

// Forget drops the denial of a key whose bucket may have gained tokens.
func (d *Denials) Forget(k quota.Key) {
	if !d.inUse.Load() {
		return
	}
	hash := hashOf(k)
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.newer, hash)
	delete(d.older, hash)
}

// Clear is Forget for all keys.
func (d *Denials) Clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.newer = nil
	d.older = nil
	d.inUse.Store(false)
}

func (d *Denials) find(k quota.Key) (last lastLevel, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if last, ok = d.newer[hashOf(k)]; !ok {
		last, ok = d.older[hashOf(k)]
	}
	return last, ok
}

// lower caps own, the agent's in-memory bucket, at the most that the store's can hold by now. A key that was denied at
// level 0 under a global limit of 10 a minute has at most 2 tokens 12 seconds later.
func (d *Denials) lower(now quota.Micros, a *bucket.Ask, limit *quota.Limit, own bucket.Balance) bucket.Balance {
	last, ok := d.find(a.Key)
	if !ok {
		return own
	}
	elapsed := max(0, now-last.at)
	ceiling := last.level
	switch {
	case a.Standing.Sliding:
		wait := min(last.retry, a.Standing.Rate.Per) - elapsed
		if wait <= 0 {
			return own
		}
		own.Wait = max(own.Wait, wait)
	case a.Standing.Lasts == 0: // a fixed window regains nothing, and the next one has another key
		ceiling, _ = limit.Refill(last.level, elapsed)
	}
	if ceiling < own.Level {
		own.Level = ceiling
		own.Unspent = 0
	}
	return own
}
