package agentloop_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/memory"
)

// steadyStore is the Local of an agent whose store keeps its incarnation.
type steadyStore struct{ agentloop.Local }

func (steadyStore) LastIncarnation() string { return "store" }

// connectedRounds returns the rounds of an agent that reaches its leader and its store.
func connectedRounds() *agentloop.Rounds {
	var id uint64
	reporter := allowance.NewReporter(allowance.ReporterConfig{
		Store:  memory.New().Budgets(),
		Agents: func() int { return 1 },
		Rand:   func() uint64 { id++; return id },
		Wake:   func() {},
		Failed: func(error) {},
	})
	clock := func() quota.Micros { return 0 }
	rounds := agentloop.NewRounds(agentloop.RoundsConfig{
		Reporter: reporter, Local: steadyStore{}, InForce: func() bool { return true },
		Now: clock, Mono: clock, Wall: clock,
		WithTimeout: context.WithTimeout, StoreTimeout: time.Minute,
		Wake: func() {}, Prepared: func() {}, Answered: func(quota.Key) {},
	})
	rounds.Connected("store")
	return rounds
}

// A drained region needs two new batches of each line: one to give up its allowances, and one to confirm that.
func TestEachLineHasTwoNewBatchesAfterAStopHasCutARoundShort(t *testing.T) {
	rounds := connectedRounds()
	cut := rounds.Begin(t.Context())
	var last [usage.Shards]uint64
	for _, b := range cut.Request.Batches {
		last[b.Shard] = b.ID
	}
	_ = rounds.End(t.Context(), cut, nil, errors.New("the agent stops"))

	var fresh [usage.Shards]int
	rounds.Leave()
	for over, _ := rounds.Left(); !over; over, _ = rounds.Left() {
		round := rounds.Begin(t.Context())
		resp := new(usage.Response)
		for _, b := range round.Request.Batches {
			if b.ID != last[b.Shard] {
				fresh[b.Shard]++
			}
			last[b.Shard] = b.ID
			resp.Answers = append(resp.Answers, usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID})
		}
		if err := rounds.End(t.Context(), round, resp, nil); err != nil {
			t.Fatal(err)
		}
	}
	for shard, n := range fresh {
		if n != 2 {
			t.Fatalf("line %d has %d new batches, want 2", shard, n)
		}
	}
}
