package coordinatorbench

import (
	"sync"
	"time"
)

// pauses finds the longest time between two events. It is safe for concurrent use.
type pauses struct {
	mu      sync.Mutex
	last    time.Time
	longest time.Duration
}

// end notes an event.
func (p *pauses) end(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.last.IsZero() {
		p.longest = max(p.longest, now.Sub(p.last))
	}
	p.last = now
}

// endedAfter reports whether there was an event after a time.
func (p *pauses) endedAfter(t time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.last.After(t)
}

// take returns the longest pause that has ended since the last call.
func (p *pauses) take() (longest time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	longest, p.longest = p.longest, 0
	return longest
}
