package telemetry

import (
	"sync"
	"time"
)

// Sampler limits how often a log line is written.
type Sampler struct {
	mu      sync.Mutex
	last    time.Time
	skipped int
}

// sampleEvery is how often a problem that goes on is logged.
const sampleEvery = 10 * time.Second

// Sample reports whether to write a line now, and how many were skipped since the last one.
func (q *Sampler) Sample(now time.Time) (skipped int, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.last.IsZero() && now.Sub(q.last) < sampleEvery {
		q.skipped++
		return 0, false
	}
	skipped = q.skipped
	q.last, q.skipped = now, 0
	return skipped, true
}
