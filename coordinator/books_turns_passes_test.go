package coordinator

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// largeShards need a turn each.
type largeShards struct {
	due   usage.Set
	turns int
	// periodsEnd says after which turns all shards are due again.
	periodsEnd func(turns int) bool
}

func (s *largeShards) behind() usage.Set { return 0 }

func (s *largeShards) turn(_ context.Context, among usage.Set) (usage.Set, error) {
	for shard := range (s.due & among).Each() {
		s.due &^= usage.Only(shard)
		s.turns++
		if s.periodsEnd(s.turns) {
			s.due = usage.All
		}
		return usage.Only(shard), nil
	}
	return 0, nil
}

func TestAnEditWaitsForPeriodsThatEndDuringItsTurns(t *testing.T) {
	s := &largeShards{due: usage.All, periodsEnd: func(turns int) bool { return turns == 50 }}
	if err := turnAll(t.Context(), s); err != nil || s.due != 0 {
		t.Errorf("the shards %b are left to the entry of the edit: %v", s.due, err)
	}
}

func TestAnEditDoesNotWaitForShardsThatAreAlwaysDue(t *testing.T) {
	s := &largeShards{due: usage.All, periodsEnd: func(int) bool { return true }}
	if err := turnAll(t.Context(), s); err != nil || s.turns != maxPasses*usage.Shards {
		t.Errorf("it takes %d turns: %v", s.turns, err)
	}
}
