package agentapi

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

	"github.com/prometheus/client_golang/prometheus"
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

// AgentID names an agent.
type AgentID struct{ Region, Agent string }

// Compare orders by region, and then by name.
func (a AgentID) Compare(b AgentID) int {
	return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Agent, b.Agent))
}

// Streams are the open Sync streams, and what agents have reported on them.
type Streams struct {
	mu   sync.Mutex
	open map[*stream]bool
	// inRegion counts the streams of each region.
	inRegion map[string]int
	// byAgent has the newest stream of each agent.
	byAgent map[AgentID]*stream

	looks   looks
	dropped prometheus.Counter
}

func newStreams(dropped prometheus.Counter) *Streams {
	return &Streams{
		open: map[*stream]bool{}, inRegion: map[string]int{}, byAgent: map[AgentID]*stream{},
		looks: looks{open: map[*look]bool{}}, dropped: dropped,
	}
}

// stream is one open Sync stream.
type stream struct {
	// hasSynced is false until the first sync. Remote charges may come before that.
	hasSynced atomic.Bool

	id     AgentID // known after the first request
	region string  // that it counts for, "" if unknown
	// refused says why the last sync was refused, empty if it was not.
	refused   string
	protocol  quota.ClusterVersion // of the agent, known with id
	obstacle  string               // of the agent's last sync: see setObstacle
	eviction  string               // of its last request: see quota.SyncRequest
	overload  string               // likewise
	redis     redisUse             // of its last sync
	uncounted atomic.Uint32        // see Streams.Uncounted
	shadow    atomic.Bool          // see Streams.ShadowAgents
	settings  atomic.Pointer[map[string]string]
	expires   time.Time // of the agent's certificate, zero without TLS
	access    atomic.Pointer[quoratev1.AccessReport]
	out       *outbox
	dryRuns   dryRuns
	cancel    context.CancelCauseFunc

	undeclaredCosts []string // of its last request
}

func (s *Streams) add(st *stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[st] = true
}

// join counts a stream for its region. It returns an error if the region has too many.
func (s *Streams) join(st *stream, region string) error {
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
func (s *Streams) identify(st *stream, id AgentID, protocol quota.ClusterVersion) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st.id, st.protocol = id, protocol
	if s.open[st] { // not if the stream has ended meanwhile
		s.byAgent[id] = st
	}
}

// setRefused notes why the last sync of a stream was refused, "" if it was not.
func (s *Streams) setRefused(st *stream, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st.refused = why
}

// List returns the agents whose last sync was refused, and the certificates of all agents, both sorted.
func (s *Streams) List() (refused []*quoratev1.RefusedAgent, certificates []*quoratev1.AgentCertificate) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), AgentID.Compare) {
		st := s.byAgent[id]
		if st.refused != "" {
			refused = append(refused, &quoratev1.RefusedAgent{Region: id.Region, Agent: id.Agent, Reason: st.refused})
		}
		if !st.expires.IsZero() {
			certificates = append(certificates, &quoratev1.AgentCertificate{
				Region: id.Region, Agent: id.Agent, ExpiresS: st.expires.Unix(),
			})
		}
	}
	return refused, certificates
}

// ShadowAgents returns the sorted names of the agents that report shadow mode, by region.
func (s *Streams) ShadowAgents() map[string][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), AgentID.Compare) {
		if s.byAgent[id].shadow.Load() {
			all[id.Region] = append(all[id.Region], id.Agent)
		}
	}
	return all
}

// Protocols returns the protocol numbers of all agents that are connected.
func (s *Streams) Protocols() map[AgentID]quota.ClusterVersion {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[AgentID]quota.ClusterVersion, len(s.byAgent))
	for id, st := range s.byAgent {
		all[id] = st.protocol
	}
	return all
}

// remove removes a stream. It returns its agent, and whether the agent has no newer stream.
func (s *Streams) remove(st *stream) (id AgentID, gone bool) {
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

// Push queues a message for an agent, and never waits. An agent that is not connected gets the
// content with the answer to its next sync.
func (s *Streams) Push(region, agent string, m quota.SyncResponse) {
	s.mu.Lock()
	st := s.byAgent[AgentID{region, agent}]
	s.mu.Unlock()
	if st == nil {
		return
	}
	if n := st.out.add(m); n > 0 {
		s.dropped.Add(float64(n))
	}
}

// End ends all Sync streams with an error. After rpc.ErrNotLeader, the agents try another node at
// once.
func (s *Streams) End(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for st := range s.open {
		st.cancel(err)
	}
}

func (s *Streams) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open)
}

// setOverload records the bottleneck that makes an agent shed load, or "" if there is none.
func (s *Streams) setOverload(st *stream, bottleneck string) {
	if bottleneck != "" && bottleneck != "redis" {
		bottleneck = "agent"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.overload = bottleneck
}

// Overloads returns the bottlenecks of overloaded agents, by region and agent.
func (s *Streams) Overloads() map[string]map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]map[string]string{}
	for id, st := range s.byAgent {
		if st.overload == "" {
			continue
		}
		if all[id.Region] == nil {
			all[id.Region] = map[string]string{}
		}
		all[id.Region][id.Agent] = st.overload
	}
	return all
}

// Uncounted returns the fraction of each region's local-first rate limit usage that the leader has not counted, in
// parts per million. It is the maximum over the region's agents.
func (s *Streams) Uncounted() map[string]uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]uint32{}
	for id, st := range s.byAgent {
		all[id.Region] = max(all[id.Region], st.uncounted.Load())
	}
	return all
}

// setObstacle records why the agent of a sync could not report the usage from before budgets.
func (s *Streams) setObstacle(st *stream, req *quota.SyncRequest) {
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

// Obstacles returns the agents that could not report the usage from before budgets.
func (s *Streams) Obstacles() (all []*quoratev1.UpgradeObstacle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), AgentID.Compare) {
		st := s.byAgent[id]
		why := st.obstacle
		if !st.hasSynced.Load() {
			why = "has not been accepted yet"
		}
		if why != "" {
			all = append(all, &quoratev1.UpgradeObstacle{Kind: "agent", Name: id.Agent, Region: id.Region, Reason: why})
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
