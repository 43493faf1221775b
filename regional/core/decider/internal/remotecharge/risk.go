package remotecharge

import (
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxRiskKeys bounds the keys with losses, and those of a KeyTimes. Beyond it, they are forgotten.
const maxRiskKeys = 16_384

// Risks has what an agent needs to keep lost payments rare, for requests with several limits. It is safe for concurrent
// use, and the zero value is empty.
type Risks struct {
	mu sync.Mutex
	// promised has the tokens that requests will take from this region's buckets once their payments have come.
	promised map[quota.Key]quota.Tokens
	losses   map[quota.Key]loss
}

// loss is a leaky bucket of a key's payments that were lost, or may yet be.
type loss struct {
	tokens float64
	at     time.Duration
}

// Stake is a payment that may be lost.
type Stake struct {
	Key  quota.Key
	Cost quota.Tokens
	// Max is how much of the key may be lost or at stake, and Recovery how much of that is forgotten each second. Both
	// are in the unit of quota.Tokens.
	Max, Recovery float64
}

// AppendStake adds a stake to a list that has each key once, with its lowest Max.
func AppendStake(stakes []Stake, s Stake) []Stake {
	i := slices.IndexFunc(stakes, func(o Stake) bool { return o.Key == s.Key })
	if i < 0 {
		return append(stakes, s)
	}
	stakes[i].Max = min(stakes[i].Max, s.Max)
	return stakes
}

// Promise adds to the promised tokens of a key. A negative amount ends a promise.
func (r *Risks) Promise(k quota.Key, tokens quota.Tokens) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.promised == nil {
		r.promised = map[quota.Key]quota.Tokens{}
	}
	r.promised[k] += tokens
	if r.promised[k] == 0 {
		delete(r.promised, k)
	}
}

// Promised returns how many tokens of a key the requests that wait for other keys' payments rely on.
func (r *Risks) Promised(k quota.Key) quota.Tokens {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.promised[k]
}

// Stake counts some payments as lost until Release. If one of their keys cannot afford that, it counts none, and
// returns false.
func (r *Risks) Stake(now time.Duration, stakes []Stake) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(stakes, func(s Stake) bool { return r.lossWith(now, s).tokens > s.Max }) {
		return false
	}
	if r.losses == nil || len(r.losses) >= maxRiskKeys {
		r.losses = map[quota.Key]loss{}
	}
	for _, s := range stakes {
		r.losses[s.Key] = r.lossWith(now, s)
	}
	return true
}

// lossWith returns what a key's loss would be with one more stake.
func (r *Risks) lossWith(now time.Duration, s Stake) loss {
	l := r.losses[s.Key]
	now = max(now, l.at) // concurrent requests come in any order
	left := max(0, l.tokens-s.Recovery*(now-l.at).Seconds())
	return loss{tokens: left + float64(s.Cost), at: now}
}

// Release takes back a stake whose payment has admitted its request, or was not made.
func (r *Risks) Release(s Stake) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.losses[s.Key]
	l.tokens -= float64(s.Cost)
	if l.tokens > 0 {
		r.losses[s.Key] = l
	} else {
		delete(r.losses, s.Key)
	}
}

// KeyTimes remembers when something has last happened to each key. It is safe for concurrent use, and the zero value is
// empty.
type KeyTimes struct {
	mu sync.Mutex
	at map[quota.Key]time.Duration
}

// Note records that it has happened to a key now.
func (t *KeyTimes) Note(now time.Duration, k quota.Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.at == nil || len(t.at) >= maxRiskKeys {
		t.at = map[quota.Key]time.Duration{}
	}
	t.at[k] = now
}

// Since returns the time since the last call of Note for a key. ok is false if none is remembered.
func (t *KeyTimes) Since(now time.Duration, k quota.Key) (since time.Duration, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, ok := t.at[k]
	return now - at, ok
}
