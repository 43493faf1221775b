package remotecharge

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Approvals has what the leader has approved, until the region's store is charged with it. The store still holds those
// tokens, and would hand them out again. It is safe for concurrent use.
type Approvals struct {
	maxKeys int

	mu       sync.Mutex
	byKey    map[quota.Key]approvals
	forgetAt time.Duration // when a full table next looks for expired keys
}

// approvals are those of one key. Each counts for the same length of time.
type approvals struct {
	log       bucket.Log
	length    quota.Micros
	isSliding bool
}

// slidingParts is into how many parts the approvals of a sliding window are divided by their age. Each costs the store
// a charge. With 4, a slot is free at most a quarter of the window late.
const slidingParts = 4

// due returns the approvals that still count, the oldest first. Each part has the age of its youngest approval.
func (a approvals) due(now quota.Micros, k quota.Key) (parts []Approved) {
	partOf := func(age quota.Micros) quota.Micros { return age * slidingParts / a.length }
	for _, e := range a.log {
		age := max(0, now-e.At)
		if age >= a.length {
			continue
		}
		if !a.isSliding {
			age = 0
		}
		if len(parts) == 0 || partOf(parts[len(parts)-1].Age) != partOf(age) {
			parts = append(parts, Approved{Key: k, Length: a.length, IsSliding: a.isSliding})
		}
		last := &parts[len(parts)-1]
		last.Tokens += e.Cost
		last.Age = age
	}
	return parts
}

func (a approvals) inWindow(now time.Duration) quota.Tokens {
	return quota.MaxTokens - a.log.Balance(quota.MicrosOf(now), a.length, quota.MaxTokens, 0).Level
}

// Approved is what was approved of a key within the last span of this length.
type Approved struct {
	Key       quota.Key
	Tokens    quota.Tokens
	Length    quota.Micros
	IsSliding bool
	// Age is how long ago the youngest of them was approved. It is 0 unless the limit is a sliding window.
	Age quota.Micros
}

// NewApprovals returns an empty table for up to maxKeys keys.
func NewApprovals(maxKeys int) *Approvals {
	return &Approvals{maxKeys: maxKeys, byKey: map[quota.Key]approvals{}}
}

// Add records approvals. Those of a new key are dropped if the table is full.
func (t *Approvals) Add(now time.Duration, all ...Approved) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.byKey) >= t.maxKeys && now >= t.forgetAt {
		t.forgetAt = now + time.Second
		maps.DeleteFunc(t.byKey, func(_ quota.Key, a approvals) bool { return a.inWindow(now) == 0 })
	}
	for _, a := range all {
		earlier, isKnown := t.byKey[a.Key]
		if isKnown || len(t.byKey) < t.maxKeys {
			log := earlier.log.Admit(quota.MicrosOf(now)-a.Age, a.Length, a.Tokens)
			t.byKey[a.Key] = approvals{log: log, length: a.Length, isSliding: a.IsSliding}
		}
	}
}

// TakeAll empties the table, and returns the approvals that still count, sorted by key.
func (t *Approvals) TakeAll(now time.Duration) (all []Approved) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, k := range slices.Sorted(maps.Keys(t.byKey)) {
		all = append(all, t.byKey[k].due(quota.MicrosOf(now), k)...)
	}
	clear(t.byKey)
	return all
}

// Len returns the number of keys.
func (t *Approvals) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.byKey)
}
