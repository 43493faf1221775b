package rpc

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Only an agent's enforcer can say whether a request is denied. So the leader sends the descriptor to one agent of each
// region, over its Sync stream, and passes the verdicts on.

// maxDryRunBytes keeps a dry run from holding up the syncs behind it.
const maxDryRunBytes = 16 << 10

// Why a region has no verdict.
const (
	unknownNoAgent   = "no agent is connected"
	unknownTooOld    = "its agents are older than 0.9.0"
	unknownLate      = "it did not answer in time"
	unknownTooLong   = "the descriptor is too long for a dry run"
	unknownNoRequest = "the key does not identify a request"
)

// dryRuns are the open dry runs of one stream.
type dryRuns struct {
	supported atomic.Bool
	unsent    chan *quoratev1.DryRun
	lastID    atomic.Uint64
	waiting   sync.Map // chan *quoratev1.DryRunAnswer by id
}

// receive sees every message of the stream. It reports whether m answers a dry run, and so needs no other handling.
func (d *dryRuns) receive(m *quoratev1.SyncRequest) bool {
	if m.GetAnswersDryRuns() {
		d.supported.Store(true)
	}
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
func (d *dryRuns) ask(ctx context.Context, run *rules.DryRun) *quoratev1.DryRunAnswer {
	if !d.supported.Load() {
		return unknownAnswer(unknownTooOld)
	}
	m := fromDryRun(d.lastID.Add(1), run)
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

func fromDryRun(id uint64, run *rules.DryRun) *quoratev1.DryRun {
	m := &quoratev1.DryRun{Id: id, Domain: []byte(run.Domain), Override: run.Override.String()}
	for i, e := range run.Entries {
		entry := &quoratev1.DryRunEntry{Key: []byte(e.Key), Value: []byte(e.Value), Digest: run.Digests[i]}
		m.Entries = append(m.Entries, entry)
	}
	for _, e := range run.Aliases {
		m.Aliases = append(m.Aliases, &quoratev1.DryRunEntry{Key: []byte(e.Key), Value: []byte(e.Value)})
	}
	return m
}

// regionAnswers has the answer of each region to one dry run.
type regionAnswers map[string]*quoratev1.DryRunAnswer

// dryRun asks the registered regions, and any other that has a stream. run is nil if there is nothing to ask.
func (s *streams) dryRun(ctx context.Context, registered []string, run *rules.DryRun) regionAnswers {
	all := regionAnswers{}
	for _, region := range registered {
		all[region] = unknownAnswer(unknownNoAgent)
	}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for region, st := range s.oneOfEachRegion() {
		asking.Go(func() {
			answer := unknownAnswer(unknownNoRequest)
			if run != nil {
				answer = st.dryRuns.ask(ctx, run)
			}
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

// oneOfEachRegion returns the streams to ask. Unlike the planner's contacts, they include agents without Redis.
func (s *streams) oneOfEachRegion() map[string]*stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	chosen := map[string]*stream{}
	for id, st := range s.byAgent {
		if other := chosen[id.region]; other == nil || st.isBetterToAsk(other) {
			chosen[id.region] = st
		}
	}
	return chosen
}

// isBetterToAsk prefers an agent that knows dry runs, then one that is not refused, and then the one that has synced
// last, because a dead machine's stream stays open for a while. The caller must hold streams.mu.
func (st *stream) isBetterToAsk(other *stream) bool {
	if supported := st.dryRuns.supported.Load(); supported != other.dryRuns.supported.Load() {
		return supported
	}
	if accepted := st.refused == ""; accepted != (other.refused == "") {
		return accepted
	}
	return st.redis.lastReport.After(other.redis.lastReport)
}
