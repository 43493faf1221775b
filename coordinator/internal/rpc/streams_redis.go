package rpc

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxIDLength is longer than the id of any Redis server or cluster.
	maxIDLength = 64
	// reportTTL is how long an agent's report stays valid. A dead machine's stream stays open longer than that.
	reportTTL = 5 * time.Second
	// failoverGrace is how long a region's agents may take to converge on a new Redis primary.
	failoverGrace = 10 * time.Second
)

// redisUse is an agent's latest report about its Redis.
type redisUse struct {
	// server is empty while the agent has no Redis. foreign is as in quota.StoreReport.
	server, foreign string
	needsScan       bool
	noPersistence   bool
	// since and lastReport are when this server was first and last reported.
	since, lastReport time.Time
}

func (u redisUse) isCurrent() bool { return u.server != "" && time.Since(u.lastReport) <= reportTTL }

func (u redisUse) isStable() bool { return u.isCurrent() && time.Since(u.since) >= failoverGrace }

// setRedis records the Redis report in a sync. If the agent keeps serving from a second Redis, whose batches the leader
// rejects, it marks the request as dropping charges.
func (s *streams) setRedis(st *stream, req *quota.SyncRequest) {
	sanitize := func(id string) string { return printable(id[:min(len(id), maxIDLength)]) }
	use := redisUse{foreign: sanitize(req.Store.Foreign), since: time.Now(), lastReport: time.Now()}
	use.needsScan = req.Store.NeedsScan
	use.noPersistence = req.Store.NoPersistence
	if !req.StoreAway {
		use.server = sanitize(req.Store.Server)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if use.server == st.redis.server {
		use.since = st.redis.since
	}
	st.redis = use
	if st.refused != "" && req.Config > 0 && s.isSplit(st) {
		req.Store.Dropped = time.Microsecond
	}
}

// isSplit reports whether an agent and another in its region have used different servers for failoverGrace. The caller
// must hold s.mu.
func (s *streams) isSplit(st *stream) bool {
	for id, other := range s.byAgent {
		if id.region == st.id.region && other.redis.isStable() && other.redis.server != st.redis.server {
			return st.redis.isStable()
		}
	}
	return false
}

// agentTexts maps a region and an agent to a string.
type agentTexts map[string]map[string]string

func (all agentTexts) set(id agentID, text string) {
	if all[id.region] == nil {
		all[id.region] = map[string]string{}
	}
	all[id.region][id.agent] = text
}

// splitRegions returns the Redis server of each agent, for the regions that use more than one.
func (s *streams) splitRegions() agentTexts {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := agentTexts{}
	split := agentTexts{}
	last := map[string]string{} // the last server seen in each region
	for id, st := range s.byAgent {
		if !st.redis.isCurrent() {
			continue
		}
		all.set(id, st.redis.server)
		if server, ok := last[id.region]; ok && server != st.redis.server {
			split[id.region] = all[id.region]
		}
		last[id.region] = st.redis.server
	}
	return split
}

// foreignClaims returns, for each agent whose Redis is claimed by another cluster, that cluster's id.
func (s *streams) foreignClaims() agentTexts {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := agentTexts{}
	for id, st := range s.byAgent {
		if st.redis.foreign != "" {
			all.set(id, st.redis.foreign)
		}
	}
	return all
}

// regionsWhere returns the regions in which an agent's report about its Redis meets a condition.
func (s *streams) regionsWhere(holds func(redisUse) bool) map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	regions := map[string]bool{}
	for id, st := range s.byAgent {
		if holds(st.redis) {
			regions[id.region] = true
		}
	}
	return regions
}

func (s *streams) splitGauge() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "quorate_split_regions",
		Help: "Regions whose agents use more than one Redis server, as the leader sees it. They lose usage. " +
			"A few seconds are normal in a failover: alert if it stays above 0.",
	}, func() float64 { return float64(len(s.splitRegions())) })
}

// maxPolicyLength is longer than the name of any maxmemory-policy.
const maxPolicyLength = 64

// setEviction records the Redis eviction policy that an agent reports, or "" if keys are never evicted.
func (s *streams) setEviction(st *stream, policy string) {
	policy = printable(policy[:min(len(policy), maxPolicyLength)])
	s.mu.Lock()
	defer s.mu.Unlock()
	st.eviction = policy
}

// evictions returns, by region, an eviction policy reported by any of its agents.
func (s *streams) evictions() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]string{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.eviction)
	}
	return all
}
