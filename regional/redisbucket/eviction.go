package redisbucket

import "time"

// eviction is a maxmemory-policy that may evict keys, as some server of the region has shown it.
type eviction struct {
	policy string
	// seen is when, counted from the start of the Store.
	seen time.Duration
}

// evictionChecks is for how many checks of the servers' identity a policy counts. In a cluster, one node can have it
// and the others not. So it is not cleared by a better one, but by not being seen any more.
const evictionChecks = 3

// noteEviction takes the INFO of a primary. A server that hides its policy counts as one that evicts nothing.
func (s *Store) noteEviction(info map[string]string) {
	if policy := info["maxmemory_policy"]; policy != "" && policy != "noeviction" {
		s.eviction.Store(&eviction{policy: policy, seen: time.Since(s.start)})
	}
}

// Eviction returns the maxmemory-policy of a server of the region that may evict keys, "" if none is known. It follows
// a change within a few times CheckEvery, as long as State is called.
func (s *Store) Eviction() string {
	e := s.eviction.Load()
	if e == nil || time.Duration(s.checked.Load())-e.seen > evictionChecks*s.cfg.CheckEvery {
		return ""
	}
	return e.policy
}
