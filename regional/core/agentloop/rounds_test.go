package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhenAPreparationIsOver(t *testing.T) {
	booked := []budget.Answer{{Shard: 1, To: 2, Last: 2}}
	for _, tt := range []struct {
		reason string
		resp   *budget.Response
		err    error
		over   bool
	}{
		{"the last line has its table", &budget.Response{Answers: booked}, nil, true},
		{"the leader wants another batch", &budget.Response{Answers: booked, Again: budget.Only(1)}, nil, false},
		{"the line begins anew", &budget.Response{Answers: []budget.Answer{{Shard: 1, To: 2, Last: 3}}}, nil, false},
		{"the round has failed", nil, errNoLeader, true},
	} {
		p := &preparation{pending: budget.Only(1)}
		if over := p.endsWith(tt.resp, tt.err); over != tt.over {
			t.Errorf("%s: have %v, want %v", tt.reason, over, tt.over)
		}
	}
}

func TestAPreparationEndsWithItsTime(t *testing.T) {
	now := quota.Micros(9)
	r := NewRounds(RoundsConfig{Mono: func() quota.Micros { return now }})
	r.preparing = &preparation{pending: budget.All, until: 10}
	if wait := r.Prepare(t.Context(), &quota.Config{}); wait != 1 {
		t.Errorf("the adoption waits for %d, want 1", wait)
	}
	now++
	if wait := r.Prepare(t.Context(), &quota.Config{}); wait != 0 || r.preparing != nil {
		t.Errorf("the adoption waits for %d after its time", wait)
	}
}
