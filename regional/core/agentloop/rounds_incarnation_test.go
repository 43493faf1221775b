package agentloop

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// sealer is a store that can only seal.
type sealer struct {
	usage.Store
	lines allowance.Lines
}

func (s *sealer) Seal(_ context.Context, lines, force usage.Set, id uint64) ([]usage.Batch, usage.Set, error) {
	return s.lines.Seal(lines, force, id), lines, nil
}

func TestRoundsSpeakForANewIncarnationBeforeASyncDoes(t *testing.T) {
	reporter := allowance.NewReporter(allowance.ReporterConfig{
		Store:  new(sealer),
		Agents: func() int { return 1 },
		Rand:   func() uint64 { return 1 },
		Wake:   func() {},
		Failed: func(error) {},
	})
	region := new(Region)
	clock := func() quota.Micros { return 0 }
	r := NewRounds(RoundsConfig{
		Reporter: reporter, Local: region, Now: clock, Mono: clock, Wall: clock,
		WithTimeout: context.WithTimeout, StoreTimeout: time.Minute,
	})
	for _, step := range []struct {
		reason, synced, read string
		wantNext             string
		wantLines            int
	}{
		{"the first round", "a", "a", "", usage.Shards},
		{"an ordinary round", "a", "a", "", 1},
		{"the store has lost data", "a", "b", "b", usage.Shards},
		{"the sync is still unanswered", "a", "b", "b", 1},
		{"the store has lost data again", "a", "c", "c", usage.Shards},
		{"the sync is answered", "c", "c", "", usage.Shards},
	} {
		r.Connected(step.synced)
		region.incarnation.Store(&step.read)
		reporter.Nudge(usage.Only(0))
		round := r.Begin(t.Context())
		lines := len(round.Request.Batches)
		if round.NextIncarnation != step.wantNext || lines != step.wantLines {
			t.Errorf("%s: have %d lines for %q, want %d for %q",
				step.reason, lines, round.NextIncarnation, step.wantLines, step.wantNext)
		}
	}
}
