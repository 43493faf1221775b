package redisbucket

import "time"

// eviction records that a Redis server of the region has a maxmemory-policy that may evict keys. Operators need to
// know, because an evicted bucket counts as refilled, and evicted usage is never billed.
type eviction struct {
	policy string
	// seen is when the policy was last observed, as the time since Store.start.
	seen time.Duration
}

// evictionChecks is for how many periodic checks an observation stays valid. The nodes of a Redis Cluster can differ,
// so a node with noeviction does not clear it; it only expires.
const evictionChecks = 3

// noteEviction records the policy in a primary's INFO. A hidden policy is not reported to operators, but it is not
// trusted either. Nor is that of a proxy, which may not speak for all servers behind it.
func (s *Store) noteEviction(sv server) {
	policy := sv.info["maxmemory_policy"]
	mayBeProxy := s.sharded() || s.cluster != nil && sv.node == ""
	if policy != "noeviction" || mayBeProxy {
		s.safeChecks.Store(-1) // the check that may be under way does not count
	}
	if policy != "" && policy != "noeviction" {
		s.eviction.Store(&eviction{policy: policy, seen: time.Since(s.start)})
	}
}

// noteChecked records that a periodic check has examined every primary.
func (s *Store) noteChecked() {
	s.checked.Store(int64(time.Since(s.start)))
	s.safeChecks.Add(1)
}

// neverEvicts reports whether every primary has shown noeviction in the last check, and on each connection since.
func (s *Store) neverEvicts() bool { return s.safeChecks.Load() > 0 }

// Eviction returns the maxmemory-policy of a server of the region that may evict keys, "" if none is known. It follows
// a change within a few times CheckEvery, as long as State is called.
func (s *Store) Eviction() string {
	e := s.eviction.Load()
	if e == nil || time.Duration(s.checked.Load())-e.seen > evictionChecks*s.cfg.CheckEvery {
		return ""
	}
	return e.policy
}
