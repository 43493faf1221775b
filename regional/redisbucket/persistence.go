package redisbucket

import "time"

// notePersistence records if a primary's INFO says that appendonly is off. Operators need to know, because a crash then
// loses the counters, and the usage of budgets that is not booked yet. A replica is no substitute: a primary that
// restarts before it is replaced comes back empty, and its replicas copy that. A server that hides the setting may be
// durable in its own way. ElastiCache has no such setting, and replaces a failed primary by a replica. Neither has
// MemoryDB, which commits each write to a transaction log.
func (s *Store) notePersistence(info map[string]string) {
	hasSetting := info["os"] != "Amazon ElastiCache" && info["os"] != "Amazon MemoryDB"
	if hasSetting && info["aof_enabled"] == "0" {
		s.unpersisted.Store(new(time.Since(s.start)))
	}
}

// lacksPersistence reports whether a primary has lately said that appendonly is off. As for Eviction, the nodes of a
// Redis Cluster can differ, so an observation only expires.
func (s *Store) lacksPersistence() bool {
	seen := s.unpersisted.Load()
	return seen != nil && time.Duration(s.checked.Load())-*seen <= evictionChecks*s.cfg.CheckEvery
}
