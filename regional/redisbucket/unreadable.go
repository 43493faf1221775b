package redisbucket

import (
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A record is unreadable if its key holds anything but what record.lua describes. Nobody knows then
// what the region has spent, or how large its lease is, so even the standing share could be too much.
// The bucket counts as one that has nothing and gains nothing, and no request writes it.
//
// The next assignment for the key says what the region may use, and replaces the record. The bucket
// begins with the assignment's credit; a sliding window begins with all slots in use. The denials
// count as demand, so an assignment usually follows them. An assignment is never refused for the
// record, because new rules may wait for its confirmation.

const (
	// remindAfter is how long a key is not logged again.
	remindAfter = 10 * time.Minute
	// maxLogged is how many keys are logged in that time.
	maxLogged = 20
)

// damage holds the keys whose records were logged as unreadable since some time.
type damage struct {
	mu     sync.Mutex
	since  time.Time
	logged map[quota.Key]bool
}

// news reports whether key is to be logged at now.
func (d *damage) news(now time.Time, key quota.Key) bool {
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
	if s.damage.news(time.Now(), key) {
		s.log.Error("a record in Redis cannot be read: what this region held of the key is lost, and it denies the key until it gets a new lease; "+
			"find out what else writes to this Redis, and give the customer their limit again with quoratectl limits reset",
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
