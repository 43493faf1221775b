package outage

import (
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Levels remembers what the store has last said of the keys with on_store_failure: bounded, so that a client who has
// spent their limit gets no initial burst. The bound does not depend on it, so one key may displace another. Every
// request writes to it, without a lock. It grows to 512 KiB, and the zero value is empty.
type Levels struct {
	pages [pageSize]atomic.Pointer[levelPage]
}

// levelPage has a slot for each key. A slot has the high bits of the key's hash, a flag, and the time at which the
// region's share will be full again, in milliseconds.
type levelPage [pageSize]atomic.Uint64

const (
	pageSize = 256

	timeBits = 1<<44 - 1
	lentBit  = 1 << 44
	hashBits = ^uint64(timeBits | lentBit)
)

// Note records the store's verdict on an ask.
func (l *Levels) Note(now time.Duration, a *bucket.Ask, v *bucket.Verdict) {
	share := a.Standing.Capacity
	untilFull, ok := share.TimeTo(max(0, v.Level-v.Prefetched.Tokens), share.Burst)
	if !ok || share.Burst == 0 {
		return
	}
	hash := xxhash.Sum64String(string(a.Key))
	slot := hash&hashBits | uint64((now+untilFull.Duration()).Milliseconds())&timeBits //nolint:gosec // it is not negative
	if v.Capacity.Burst < share.Burst || v.Capacity.Rate.PerSecond() < share.Rate.PerSecond() {
		slot |= lentBit
	}
	page := &l.pages[hash/pageSize%pageSize]
	if page.Load() == nil {
		page.CompareAndSwap(nil, new(levelPage))
	}
	page.Load()[hash%pageSize].Store(slot)
}

// find returns when a key's share will be full, and whether it was lent. Both are zero for an unknown key.
func (l *Levels) find(k quota.Key) (fullAt time.Duration, isLent bool) {
	hash := xxhash.Sum64String(string(k))
	page := l.pages[hash/pageSize%pageSize].Load()
	if page == nil {
		return 0, false
	}
	slot := page[hash%pageSize].Load()
	if slot&hashBits != hash&hashBits {
		return 0, false
	}
	return time.Duration(slot&timeBits) * time.Millisecond, slot&lentBit != 0 //nolint:gosec // it has 44 bits
}

// lentUntil returns until when a share that was seen to be lent stays so, unless the region's session is renewed.
func (l *Levels) lentUntil(k quota.Key, wake time.Duration) time.Duration {
	if fullAt, isLent := l.find(k); isLent {
		return fullAt + wake
	}
	return 0
}

// partAt returns this agent's part of what the store's bucket probably holds. If that is a token or more, so is the
// part, because the client may send their next request to any agent.
func (l *Levels) partAt(now quota.Micros, a *bucket.Ask, agents quota.Tokens) quota.Tokens {
	fullAt, _ := l.find(a.Key)
	untilFull := quota.MicrosOf(fullAt) - now
	if untilFull <= 0 {
		return quota.MaxTokens
	}
	level := max(0, a.Standing.Burst-a.Standing.Rate.In(untilFull).Tokens)
	return max(level/agents, min(level, quota.Token))
}
