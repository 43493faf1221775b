package rpc

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxStreams bounds the streams of one region.
	maxStreams = 4096
	// maxSilence is how long a stream may be open before its first request.
	maxSilence = 10 * time.Second
)

// agentID names an agent.
type agentID struct{ region, agent string }

func (a agentID) compare(b agentID) int {
	return cmp.Or(cmp.Compare(a.region, b.region), cmp.Compare(a.agent, b.agent))
}

// streams are the open Sync streams.
type streams struct {
	mu   sync.Mutex
	open map[*stream]bool
	// inRegion counts the streams of each region.
	inRegion map[string]int
	// byAgent has the newest stream of each agent.
	byAgent map[agentID]*stream
}

// stream is one open Sync stream.
type stream struct {
	// hasSynced is false until the first sync. Remote charges may come before that.
	hasSynced atomic.Bool

	id     agentID // known after the first request
	region string  // that it counts for, "" if unknown
	// refused says why the last sync was refused, empty if it was not.
	refused   string
	protocol  quota.ClusterVersion // of the agent, known with id
	obstacle  string               // of the agent's last sync: see setObstacle
	eviction  string               // of its last request: see quota.SyncRequest
	overload  string               // likewise
	redis     redisUse             // of its last sync
	uncounted atomic.Uint32        // see streams.uncounted
	shadow    atomic.Bool          // see streams.shadowAgents
	expires   time.Time            // of the agent's certificate, zero without TLS
	access    atomic.Pointer[quoratev1.AccessReport]
	out       *outbox
	dryRuns   dryRuns
	cancel    context.CancelCauseFunc
}

func (s *streams) add(st *stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[st] = true
}

// join counts a stream for its region. It returns an error if the region has too many.
func (s *streams) join(st *stream, region string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st.region == region || !s.open[st] { // counted already, or the stream has ended meanwhile
		return nil
	}
	if s.inRegion[region] >= maxStreams {
		return status.Errorf(codes.ResourceExhausted,
			"%d agents of region %s are connected, which is the maximum for a coordinator", maxStreams, region)
	}
	st.region = region
	s.inRegion[region]++
	return nil
}

// identify makes st the stream of an agent. An older stream of the same agent gets no more pushes.
func (s *streams) identify(st *stream, id agentID, protocol quota.ClusterVersion) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st.id, st.protocol = id, protocol
	if s.open[st] { // not if the stream has ended meanwhile
		s.byAgent[id] = st
	}
}

// setRefused notes why the last sync of a stream was refused, "" if it was not.
func (s *streams) setRefused(st *stream, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st.refused = why
}

// list returns the agents whose last sync was refused, and the certificates of all agents, both sorted.
func (s *streams) list() (refused []*quoratev1.RefusedAgent, certificates []*quoratev1.AgentCertificate) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), agentID.compare) {
		st := s.byAgent[id]
		if st.refused != "" {
			refused = append(refused, &quoratev1.RefusedAgent{Region: id.region, Agent: id.agent, Reason: st.refused})
		}
		if !st.expires.IsZero() {
			certificates = append(certificates, &quoratev1.AgentCertificate{Region: id.region, Agent: id.agent, ExpiresS: st.expires.Unix()})
		}
	}
	return refused, certificates
}

// shadowAgents returns the sorted names of the agents that report shadow mode, by region.
func (s *streams) shadowAgents() map[string][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), agentID.compare) {
		if s.byAgent[id].shadow.Load() {
			all[id.region] = append(all[id.region], id.agent)
		}
	}
	return all
}

// protocols returns the protocol numbers of all agents that are connected.
func (s *streams) protocols() map[agentID]quota.ClusterVersion {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[agentID]quota.ClusterVersion, len(s.byAgent))
	for id, st := range s.byAgent {
		all[id] = st.protocol
	}
	return all
}

// remove removes a stream. It returns its agent, and whether the agent has no newer stream.
func (s *streams) remove(st *stream) (id agentID, gone bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, st)
	if s.inRegion[st.region]--; s.inRegion[st.region] <= 0 {
		delete(s.inRegion, st.region)
	}
	if s.byAgent[st.id] != st {
		return st.id, false
	}
	delete(s.byAgent, st.id)
	return st.id, true
}

// push queues a message for an agent, if it has a stream.
func (s *streams) push(id agentID, m quota.SyncResponse) (dropped int) {
	s.mu.Lock()
	st := s.byAgent[id]
	s.mu.Unlock()
	if st == nil {
		return 0
	}
	return st.out.add(m)
}

// end ends all streams with an error.
func (s *streams) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for st := range s.open {
		st.cancel(err)
	}
}

func (s *streams) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open)
}

// setOverload records the bottleneck that makes an agent shed load, or "" if there is none.
func (s *streams) setOverload(st *stream, bottleneck string) {
	if bottleneck != "" && bottleneck != "redis" {
		bottleneck = "agent"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.overload = bottleneck
}

// overloads returns the bottlenecks of overloaded agents, by region and agent.
func (s *streams) overloads() map[string]map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]map[string]string{}
	for id, st := range s.byAgent {
		if st.overload == "" {
			continue
		}
		if all[id.region] == nil {
			all[id.region] = map[string]string{}
		}
		all[id.region][id.agent] = st.overload
	}
	return all
}

// uncounted returns the fraction of each region's local-first rate limit usage that the leader has not counted, in
// parts per million. It is the maximum over the region's agents.
func (s *streams) uncounted() map[string]uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]uint32{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.uncounted.Load())
	}
	return all
}

// setObstacle records why the agent of a sync could not report the usage from before budgets.
func (s *streams) setObstacle(st *stream, req *quota.SyncRequest) {
	if req.Seq == 0 {
		return
	}
	text := printable(req.Obstacle)
	if req.StoreAway {
		text = "cannot reach its Redis"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.obstacle = text
}

// obstacles returns the agents that could not report the usage from before budgets.
func (s *streams) obstacles() (all []*quoratev1.UpgradeObstacle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), agentID.compare) {
		st := s.byAgent[id]
		why := st.obstacle
		if !st.hasSynced.Load() {
			why = "has not been accepted yet"
		}
		if why != "" {
			all = append(all, &quoratev1.UpgradeObstacle{Kind: "agent", Name: id.agent, Region: id.region, Reason: why})
		}
	}
	return all
}

// printable truncates text from an agent, and removes unprintable characters.
func printable(text string) string {
	const maxLength = 500
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text[:min(len(text), maxLength)])
}
