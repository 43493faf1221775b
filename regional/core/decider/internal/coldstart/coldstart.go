// Package coldstart says which denied requests wait for a lease, for how long, and how many of them.
//
// A region has a part of a key's limit. The rest is with the coordinator and in other regions. The
// first denial brings a larger lease, one or two round trips later. Until then the key is cold:
// requests that would be denied wait for the lease, and for the next one if it brings too few tokens.
// No request waits longer than the limit's cold_start_wait in total.
package coldstart

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// ColdFor is the usual time between the starts of two waiting periods of a key (Denial.Pause). With a
	// cold_start_wait of 0.5 s, a key that is always denied starts waits during only 0.5 s of every 10. If a key with a
	// lease has been denied for this long, no larger lease is expected any more.
	ColdFor = 10 * time.Second
	// firstLeaseTakes is how long a first lease may take to come in full.
	firstLeaseTakes = time.Second
	// maxCold is how many cold keys are stored. For further keys no request waits.
	maxCold = 65_536
	// sweepEvery is how often the keys are dropped that were not denied lately.
	sweepEvery = time.Second
)

// Keys tracks the keys that were recently denied while a larger lease was possible, to ration the waits for them. It is
// safe for concurrent use, and the zero value is empty.
type Keys struct {
	mu    sync.Mutex
	keys  map[quota.Key]coldKey
	swept time.Duration
	// exhaustedUntil has the keys for which no request begins to wait. Forget leaves them.
	exhaustedUntil map[quota.Key]time.Duration
}

// coldKey is a key that was denied at least once in each ColdFor.
type coldKey struct {
	firstDenial  time.Duration
	waitFrom     time.Duration // the denial that started the present wait
	withoutLease bool          // the region had no lease then
}

// Denial is a denial by a bucket that may get a larger lease.
type Denial struct {
	Key   quota.Key
	Lease Lease
	// WindowUsedUp says that all regions together have used up the key's fixed window.
	WindowUsedUp bool
	// Elsewhere says that the whole limit has the tokens, as far as the region knows.
	Elsewhere bool
	// Plenty says that at least a third of the global burst is left, too.
	Plenty bool
	// Waiting says that the request has begun to wait.
	Waiting bool
	// LeftToLease says that the leader has declined the request's remote charge, because it moves tokens to a lease.
	// Such a request may wait outside a waiting period, which denials that charges have paid may have used up.
	LeftToLease bool
	// Rate is how many such requests the whole limit admits in a second.
	Rate float64
	// Wait is the limit's cold_start_wait. Pause is the time from one wait for the key to the next.
	Wait, Pause time.Duration
}

// Lease says what the region has of a key that denies.
type Lease uint8

const (
	NoLease     Lease = iota // it has its standing share at most
	SmallLease               // a larger lease is worth a wait
	EnoughLease              // a larger lease is not worth a wait
)

// Prospect says whether a denied request can expect more tokens. With the zero value, it is denied at once.
type Prospect struct {
	Coming     bool          // more tokens may be on their way
	FirstLease bool          // the key's first lease is on its way, or the rest of it
	MaxWait    time.Duration // how long to wait for tokens
}

// Note records a denial, and returns its prospect. A key's first denial opens a waiting period of d.Wait, in which
// denied requests may start to wait. The next period opens d.Pause after that one did, or after Forget.
func (k *Keys) Note(now time.Duration, d Denial) Prospect {
	k.mu.Lock()
	defer k.mu.Unlock()
	if now-k.swept >= sweepEvery {
		k.swept = now
		maps.DeleteFunc(k.keys, func(_ quota.Key, cold coldKey) bool { return now-cold.waitFrom >= 2*ColdFor })
		maps.DeleteFunc(k.exhaustedUntil, func(_ quota.Key, until time.Duration) bool { return now >= until })
	}
	isFutile := !d.Waiting && k.staysExhausted(now, d)
	cold, known := k.keys[d.Key]
	if !known || now-cold.waitFrom >= d.Pause {
		if d.Lease == EnoughLease || !known && len(k.keys) >= maxCold {
			return Prospect{}
		}
		if cold.waitFrom, cold.withoutLease = now, d.Lease == NoLease; !known {
			cold.firstDenial = now
		}
		if k.keys == nil {
			k.keys = make(map[quota.Key]coldKey)
		}
		k.keys[d.Key] = cold
	}
	young := now-cold.firstDenial < ColdFor
	// A first lease comes in parts, and one may be there before any request is denied.
	restComes := d.Lease == SmallLease && d.Elsewhere && now-cold.firstDenial < firstLeaseTakes
	p := Prospect{
		Coming:     d.Lease == NoLease || young,
		FirstLease: d.Lease == NoLease || restComes || cold.withoutLease && now-cold.waitFrom < firstLeaseTakes,
	}
	if isFutile {
		return p
	}
	mayWait := d.LeftToLease || now-cold.waitFrom < d.Wait
	// Waiting cannot help in a fixed window that is used up globally. But for a young key, that information may be
	// wrong.
	if d.Lease != EnoughLease && (young || !d.WindowUsedUp) && mayWait {
		p.MaxWait = d.Wait
	}
	return p
}

// Forget resets some keys after a wait for them has succeeded, so that their next denial may wait again without a
// pause.
func (k *Keys) Forget(keys []quota.Key) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, key := range keys {
		delete(k.keys, key)
	}
}

// WaitSlots is a non-blocking semaphore that bounds how many requests wait. It is safe for concurrent use.
type WaitSlots struct {
	mu        sync.Mutex
	all, free int
	waitFor   map[quota.Key]int // how many requests wait for each key, never 0
}

// NewWaitSlots returns n free slots.
func NewWaitSlots(n int) *WaitSlots {
	return &WaitSlots{all: n, free: n, waitFor: make(map[quota.Key]int)}
}

// Enter takes a slot for a request that waits for some keys, and reports whether it got one. A key is refused once it
// holds half as many slots as are still free, so that one busy client cannot take all: of 8 slots, it gets 3.
func (s *WaitSlots) Enter(keys []quota.Key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.ContainsFunc(keys, func(k quota.Key) bool { return 2*s.waitFor[k] >= s.free }) {
		return false
	}
	for _, k := range keys {
		s.waitFor[k]++
	}
	s.free--
	return true
}

// Taken returns how many requests wait.
func (s *WaitSlots) Taken() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all - s.free
}

// Leave frees the slot of a request that has entered.
func (s *WaitSlots) Leave(keys []quota.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range keys {
		if s.waitFor[k]--; s.waitFor[k] == 0 {
			delete(s.waitFor, k)
		}
	}
	s.free++
}
