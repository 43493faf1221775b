package agentapi

import (
	"maps"
	"slices"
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
	isFenced        bool
	// since and lastReport are when this server was first and last reported.
	since, lastReport time.Time
}

func (u redisUse) isCurrent() bool { return u.server != "" && time.Since(u.lastReport) <= reportTTL }

func (u redisUse) isStable() bool { return u.isCurrent() && time.Since(u.since) >= failoverGrace }

// setRedis records the Redis report in a sync. If the agent keeps serving from a second Redis, whose batches the leader
// rejects, it marks the request as dropping charges.
func (s *Streams) setRedis(st *stream, req *quota.SyncRequest) {
	sanitize := func(id string) string { return printable(id[:min(len(id), maxIDLength)]) }
	use := redisUse{foreign: sanitize(req.Store.Foreign), since: time.Now(), lastReport: time.Now()}
	use.needsScan = req.Store.NeedsScan
	use.noPersistence = req.Store.NoPersistence
	use.isFenced = req.Store.Fenced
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
func (s *Streams) isSplit(st *stream) bool {
	for id, other := range s.byAgent {
		if id.Region == st.id.Region && other.redis.isStable() && other.redis.server != st.redis.server {
			return st.redis.isStable()
		}
	}
	return false
}

// AgentTexts maps a region and an agent to a string.
type AgentTexts map[string]map[string]string

func (all AgentTexts) set(id AgentID, text string) {
	if all[id.Region] == nil {
		all[id.Region] = map[string]string{}
	}
	all[id.Region][id.Agent] = text
}

// SplitRegions returns the Redis server of each agent, for the regions that use more than one.
func (s *Streams) SplitRegions() AgentTexts {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := AgentTexts{}
	split := AgentTexts{}
	last := map[string]string{} // the last server seen in each region
	for id, st := range s.byAgent {
		if !st.redis.isCurrent() {
			continue
		}
		all.set(id, st.redis.server)
		if server, ok := last[id.Region]; ok && server != st.redis.server {
			split[id.Region] = all[id.Region]
		}
		last[id.Region] = st.redis.server
	}
	return split
}

// ForeignClaims returns, for each agent whose Redis is claimed by another cluster, that cluster's id.
func (s *Streams) ForeignClaims() AgentTexts {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := AgentTexts{}
	for id, st := range s.byAgent {
		if st.redis.foreign != "" {
			all.set(id, st.redis.foreign)
		}
	}
	return all
}

// FencedAgents returns, by region, the sorted names of the agents that report quota.StoreReport.Fenced.
func (s *Streams) FencedAgents() map[string][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), AgentID.Compare) {
		if s.byAgent[id].redis.isFenced {
			all[id.Region] = append(all[id.Region], id.Agent)
		}
	}
	return all
}

// RegionsThatNeedScan returns the regions in which an agent has reported quota.StoreReport.NeedsScan.
func (s *Streams) RegionsThatNeedScan() map[string]bool {
	return s.regionsWhere(func(u redisUse) bool { return u.needsScan })
}

// RegionsWithoutPersistence returns the regions in which an agent has reported quota.StoreReport.NoPersistence.
func (s *Streams) RegionsWithoutPersistence() map[string]bool {
	return s.regionsWhere(func(u redisUse) bool { return u.noPersistence })
}

// regionsWhere returns the regions in which an agent's report about its Redis meets a condition.
func (s *Streams) regionsWhere(holds func(redisUse) bool) map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	regions := map[string]bool{}
	for id, st := range s.byAgent {
		if holds(st.redis) {
			regions[id.Region] = true
		}
	}
	return regions
}

func (s *Streams) splitGauge() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "quorate_split_regions",
		Help: "Regions whose agents use more than one Redis server, as the leader sees it. They lose usage. " +
			"A few seconds are normal in a failover: alert if it stays above 0.",
	}, func() float64 { return float64(len(s.SplitRegions())) })
}

// maxPolicyLength is longer than the name of any maxmemory-policy.
const maxPolicyLength = 64

// setEviction records the Redis eviction policy that an agent reports, or "" if keys are never evicted.
func (s *Streams) setEviction(st *stream, policy string) {
	policy = printable(policy[:min(len(policy), maxPolicyLength)])
	s.mu.Lock()
	defer s.mu.Unlock()
	st.eviction = policy
}

// Evictions returns, by region, an eviction policy reported by any of its agents.
func (s *Streams) Evictions() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]string{}
	for id, st := range s.byAgent {
		all[id.Region] = max(all[id.Region], st.eviction)
	}
	return all
}
