package enforce

import (
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// View is what the sync loop knows of the region besides its configuration.
type View struct {
	Region bucket.Region
	// Now is the store's clock when Region was read, 0 if it was not read. At is the monotonic
	// clock at that time.
	Now quota.Micros
	At  time.Duration
	// Agents is the number of live agents in the region, counted as 1 when less.
	Agents int
}

// renewed returns how long ago the region's session was renewed last.
func (v *View) renewed(wakeAfter time.Duration) quota.Micros {
	if r := &v.Region; r.Session != 0 || r.MinSession != 0 {
		return v.Now - (r.Wake - quota.MicrosOf(wakeAfter))
	}
	return bucket.Forever // the store has had no session since it lost its data
}

// justBegan reports whether the region has a session again for a moment only, and had none for longer than its shares sleep.
func (v *View) justBegan() bool {
	r := &v.Region
	return r.Session != 0 && r.Woke < r.Began && v.Now-r.Began < 5*quota.Second
}

// snapshot is an adoption, and the latest time of the store's clock that was seen with it.
type snapshot struct {
	*lease.Adoption
	seen atomic.Int64
}

func (s *snapshot) now() quota.Micros { return quota.Micros(s.seen.Load()) }

// saw notes the store's clock. If two calls race, the earlier time may stay. It is also correct.
func (s *snapshot) saw(t quota.Micros) {
	if t > s.now() {
		s.seen.Store(int64(t))
	}
}
