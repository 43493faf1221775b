package redisbucket

import "time"

// notePersistence records if a primary's INFO says that appendonly is off. Operators need to know, because Redis holds
// the usage of budgets until it is booked. A server that hides the setting may be durable in its own way.
//
// It also records whether a single server has no replica either, so that its restart loses all counters.
func (s *Store) notePersistence(info map[string]string) {
	lacksAppendonly := info["aof_enabled"] == "0"
	if lacksAppendonly {
		s.unpersisted.Store(new(time.Since(s.start)))
	}
	isSingle := s.cluster == nil && !s.sharded()
	s.soleCopy.Store(isSingle && lacksAppendonly && info["connected_slaves"] == "0")
}

// lacksPersistence reports whether a primary has lately said that appendonly is off. As for Eviction, the nodes of a
// Redis Cluster can differ, so an observation only expires.
func (s *Store) lacksPersistence() bool {
	seen := s.unpersisted.Load()
	return seen != nil && time.Duration(s.checked.Load())-*seen <= evictionChecks*s.cfg.CheckEvery
}
