package redisbucket

import (
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// This file reports corrupt records of rate limit buckets: Redis keys that hold anything but what record.lua describes.
// The region's spending and lease are then unknown, so even the standing share could be too much. Scripts therefore
// treat the bucket as empty and never refilling, and requests do not overwrite it.
//
// The leader's next assignment of a lease for the key replaces the record. The bucket starts with the tokens that the
// assignment brings; a sliding window starts fully used. Denials count as demand, so an assignment usually follows
// soon. A corrupt record never makes an assignment fail, because new rules may be waiting for its confirmation.

const (
	// remindAfter is how long a key is not logged again.
	remindAfter = 10 * time.Minute
	// maxLogged is how many keys are logged in that time.
	maxLogged = 20
)

// corruptKeys throttles the logging of corrupt keys, which every request for them would otherwise repeat. It holds
// those logged in the current interval.
type corruptKeys struct {
	mu     sync.Mutex
	since  time.Time
	logged map[quota.Key]bool
}

// shouldLog reports whether key may be logged now, and if so remembers it.
func (d *corruptKeys) shouldLog(now time.Time, key quota.Key) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now.Sub(d.since) >= remindAfter {
		d.since, d.logged = now, make(map[quota.Key]bool)
	}
	if d.logged[key] || len(d.logged) >= maxLogged {
		return false
	}
	d.logged[key] = true
	return true
}

// noteUnreadable tells the operator that a script could not read the record of key.
func (s *Store) noteUnreadable(key quota.Key) {
	s.metrics.unreadable.Inc()
	if s.corruptKeys.shouldLog(time.Now(), key) {
		s.log.Error("a record in Redis cannot be read: this region has lost its tokens for the key and denies the "+
			"key until it gets a new lease; "+
			"find out what else writes to this Redis, and restore the customer's limit with quoratectl limits reset",
			"key", key, "redis_key", s.recordKey(key))
	}
}

// recordKey returns the name under which Redis has the record of key.
func (s *Store) recordKey(key quota.Key) string {
	if s.cluster != nil {
		return s.cluster.bucketKey(key)
	}
	return s.bucketKey(key)
}
