package redisbucket

import (
	"strconv"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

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
	if policy == "" || policy == "noeviction" {
		return
	}
	e := &eviction{policy: policy, seen: time.Since(s.start)}
	s.eviction.Store(e)
	if sv.info["maxmemory"] != "0" { // a server that hides its limit has one
		s.evicting.Store(e)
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
func (s *Store) Eviction() string { return s.currentPolicy(s.eviction.Load()) }

// refusesEviction is quota.StoreReport.RefusesEviction.
func (s *Store) refusesEviction() bool {
	return !s.cfg.AllowEviction && s.currentPolicy(s.evicting.Load()) != ""
}

// checkEviction fails if any server that the store has examined evicts keys, unless that is allowed.
func (s *Store) checkEviction() error {
	e := s.evicting.Load()
	if e == nil || s.cfg.AllowEviction {
		return nil
	}
	return unusable("it has maxmemory-policy " + e.policy + ", and " + quota.EvictionAdvice)
}

// currentPolicy returns the policy of an observation, or "" if that is nil or has expired.
func (s *Store) currentPolicy(e *eviction) string {
	if e == nil || time.Duration(s.checked.Load())-e.seen > evictionChecks*s.cfg.CheckEvery {
		return ""
	}
	return e.policy
}

// fullest is the highest recent ratio of used_memory to maxmemory among the region's Redis servers. It feeds a gauge,
// so that operators can act before Redis refuses writes. A lower reading replaces it only after evictionChecks check
// intervals, so that a node at 0.2 does not hide one at 0.9.
type fullest struct {
	mu    sync.Mutex
	ratio float64
	seen  time.Time
}

// noteMemory updates the gauge from a primary's INFO. Without maxmemory, the ratio is 0.
func (s *Store) noteMemory(info map[string]string) {
	ratio := 0.0
	used, _ := strconv.ParseFloat(info["used_memory"], 64) // what a server hides is 0
	if limit, _ := strconv.ParseFloat(info["maxmemory"], 64); limit > 0 {
		ratio = used / limit
	}
	f := &s.fullest
	f.mu.Lock()
	defer f.mu.Unlock()
	if ratio >= f.ratio || time.Since(f.seen) > evictionChecks*s.cfg.CheckEvery {
		f.ratio = ratio
		f.seen = time.Now()
		s.metrics.memory.Set(ratio)
	}
}
