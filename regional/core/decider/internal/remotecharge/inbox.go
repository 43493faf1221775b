package remotecharge

import (
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxInbox bounds the charges that wait for the store. Further ones are declined.
const maxInbox = 1024

// Inbox queues the charges of other regions, so that the sync loop need not wait for the store. It is safe for
// concurrent use, and the zero value is empty.
type Inbox struct {
	mu      sync.Mutex
	queue   []received
	results []quota.ChargeResult
}

type received struct {
	quota.RemoteCharge
	deadline time.Duration
}

// Add queues charges that have just arrived.
func (b *Inbox) Add(now time.Duration, charges []quota.RemoteCharge) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, c := range charges {
		if len(b.queue) >= maxInbox {
			b.decline(c.ID)
			continue
		}
		b.queue = append(b.queue, received{c, now + min(c.Within, quota.PaymentLife)})
	}
}

// Next returns the oldest charge. It declines those whose payment would come too late.
func (b *Inbox) Next(now time.Duration) (c quota.RemoteCharge, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.queue) > 0 {
		oldest := b.queue[0]
		b.queue = b.queue[1:]
		if now <= oldest.deadline {
			return oldest.RemoteCharge, true
		}
		b.decline(oldest.ID)
	}
	return c, false
}

func (b *Inbox) decline(id quota.ChargeID) {
	b.results = append(b.results, quota.ChargeResult{ID: id, Outcome: quota.ChargeDeclined})
}

// Answer queues a result for Unsent.
func (b *Inbox) Answer(res quota.ChargeResult) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.results = append(b.results, res)
}

// Unsent returns the results to send, each once.
func (b *Inbox) Unsent() []quota.ChargeResult {
	b.mu.Lock()
	defer b.mu.Unlock()
	results := b.results
	b.results = nil
	return results
}
