package agentapi

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Only an agent's enforcer can say whether a request is denied. So the leader sends its descriptors to one agent of
// each region, over its Sync stream, and passes the verdicts on.

// maxDryRunBytes keeps a dry run from holding up the syncs behind it.
const maxDryRunBytes = 16 << 10

// Why a region has no verdict.
const (
	unknownNoAgent   = "no agent is connected"
	unknownLate      = "it did not answer in time"
	unknownTooLong   = "the descriptor is too long for a dry run"
	unknownNoRequest = "the key does not identify a request"
)

// dryRuns are the open dry runs of one stream.
type dryRuns struct {
	unsent  chan *quoratev1.DryRun
	lastID  atomic.Uint64
	waiting sync.Map // chan *quoratev1.DryRunAnswer by id
}

// receive sees every message of the stream. It reports whether m answers a dry run, and so needs no other handling.
func (d *dryRuns) receive(m *quoratev1.SyncRequest) bool {
	answer := m.GetDryRunAnswer()
	if answer == nil {
		return false
	}
	if caller, ok := d.waiting.LoadAndDelete(answer.GetId()); ok {
		caller.(chan *quoratev1.DryRunAnswer) <- answer
	}
	return true
}

// ask returns the agent's answer within lookTime. The result always has a verdict, which may be unknown.
func (d *dryRuns) ask(ctx context.Context, request []*rules.DryRun) *quoratev1.DryRunAnswer {
	m := fromDryRun(request[0])
	m.Id = d.lastID.Add(1)
	m.Domain = []byte(request[0].Domain)
	for _, run := range request[1:] {
		m.Further = append(m.Further, fromDryRun(run))
	}
	if proto.Size(m) > maxDryRunBytes {
		return unknownAnswer(unknownTooLong)
	}
	answered := make(chan *quoratev1.DryRunAnswer, 1)
	d.waiting.Store(m.GetId(), answered)
	defer d.waiting.Delete(m.GetId())
	ctx, cancel := context.WithTimeout(ctx, lookTime)
	defer cancel()
	select {
	case d.unsent <- m:
	case <-ctx.Done():
	}
	select {
	case answer := <-answered:
		if answer.GetVerdict() == nil {
			return unknownAnswer("its answer has no verdict")
		}
		return answer
	case <-ctx.Done():
		return unknownAnswer(unknownLate)
	}
}

func unknownAnswer(why string) *quoratev1.DryRunAnswer {
	return &quoratev1.DryRunAnswer{Verdict: &quoratev1.Verdict{Unknown: why}}
}

// fromDryRun converts one descriptor.
func fromDryRun(run *rules.DryRun) *quoratev1.DryRun {
	m := &quoratev1.DryRun{Override: run.Override.String()}
	for i, e := range run.Entries {
		entry := &quoratev1.DryRunEntry{Key: []byte(e.Key), Value: []byte(e.Value), Digest: run.Digests[i]}
		m.Entries = append(m.Entries, entry)
	}
	for _, e := range run.Aliases {
		m.Aliases = append(m.Aliases, &quoratev1.DryRunEntry{Key: []byte(e.Key), Value: []byte(e.Value)})
	}
	return m
}

// RegionAnswers has the answer of each region to one dry run.
type RegionAnswers map[string]*quoratev1.DryRunAnswer

// DryRun asks the registered regions, and any other that has a stream, about the descriptors of one request. A nil
// descriptor means that there is nothing to ask.
func (s *Streams) DryRun(ctx context.Context, registered []string, request ...*rules.DryRun) RegionAnswers {
	all := RegionAnswers{}
	for _, region := range registered {
		all[region] = unknownAnswer(unknownNoAgent)
	}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for region, agents := range s.agentsToAsk() {
		asking.Go(func() {
			answer := unknownAnswer(unknownNoRequest)
			if request[0] != nil {
				answer = agents.chosen.dryRuns.ask(ctx, request)
			}
			answer.Verdict.Agents = agents.all
			answer.Verdict.ShadowAgents = agents.shadow
			mu.Lock()
			defer mu.Unlock()
			all[region] = answer
		})
	}
	asking.Wait()
	for region, answer := range all {
		answer.Verdict.Region = region
		for _, v := range answer.GetLimits() {
			v.Region = region
		}
	}
	return all
}

// regionAgents counts the agents of a region, and has the stream of the one to ask.
type regionAgents struct {
	chosen      *stream
	all, shadow uint32
}

// agentsToAsk returns the agents by region. Unlike the planner's contacts, they include those without Redis.
func (s *Streams) agentsToAsk() map[string]regionAgents {
	s.mu.Lock()
	defer s.mu.Unlock()
	byRegion := map[string]regionAgents{}
	for id, st := range s.byAgent {
		agents := byRegion[id.Region]
		if agents.chosen == nil || st.isBetterToAsk(agents.chosen) {
			agents.chosen = st
		}
		agents.all++
		if st.shadow.Load() {
			agents.shadow++
		}
		byRegion[id.Region] = agents
	}
	return byRegion
}

// isBetterToAsk prefers an agent that knows dry runs, then one that is not refused, one that is not in shadow mode, and
// one of a newer release. Last comes the one that has synced last, because a dead machine's stream stays open for a
// while. The caller must hold Streams.mu.
func (st *stream) isBetterToAsk(other *stream) bool {
	if accepted := st.refused == ""; accepted != (other.refused == "") {
		return accepted
	}
	if isShadow := st.shadow.Load(); isShadow != other.shadow.Load() {
		return !isShadow
	}
	if st.protocol != other.protocol {
		return st.protocol > other.protocol
	}
	return st.redis.lastReport.After(other.redis.lastReport)
}
