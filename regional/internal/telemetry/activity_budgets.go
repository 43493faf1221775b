package telemetry

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxDenialBytes bounds the keys whose denials one message has. A key that is denied often finds a place.
	maxDenialBytes = 64 << 10
	// denialBytes is about what a key needs besides its text.
	denialBytes = 24
)

// budgetDenials counts what this agent denies of budgets, for people. Bookings show the coordinators only what is
// admitted. It is safe for concurrent use.
type budgetDenials struct {
	// report asks for a sync: without demand for rates they are seconds apart.
	report func()

	mu    sync.Mutex
	keys  map[quota.Key]quota.BudgetDenials
	bytes int
	asked time.Time
}

// add counts a denied request.
func (d *budgetDenials) add(k quota.Key, cost quota.Tokens) {
	d.mu.Lock()
	defer d.mu.Unlock()
	sum, known := d.keys[k]
	if !known {
		if d.bytes >= maxDenialBytes {
			return
		}
		if d.bytes += len(k) + denialBytes; d.keys == nil {
			d.keys = map[quota.Key]quota.BudgetDenials{}
		}
	}
	d.keys[k] = quota.BudgetDenials{Key: k, Tokens: min(sum.Tokens+cost, quota.MaxTokens), Last: cost}
	if now := time.Now(); now.Sub(d.asked) > activityEvery {
		d.asked = now
		d.report()
	}
}

// take returns the denials since its last call. They are lost with their message.
func (d *budgetDenials) take() []quota.BudgetDenials {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := slices.Collect(maps.Values(d.keys))
	d.keys, d.bytes = nil, 0
	return all
}
