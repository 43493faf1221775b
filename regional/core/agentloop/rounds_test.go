package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestWhenAPreparationIsOver(t *testing.T) {
	booked := []usage.Answer{{Shard: 1, To: 2, Last: 2}}
	for _, tt := range []struct {
		reason string
		resp   *usage.Response
		err    error
		over   bool
	}{
		{"the last line has its table", &usage.Response{Answers: booked}, nil, true},
		{"the leader wants another batch", &usage.Response{Answers: booked, Again: usage.Only(1)}, nil, false},
		{"the line begins anew", &usage.Response{Answers: []usage.Answer{{Shard: 1, To: 2, Last: 3}}}, nil, false},
		{"the round has failed", nil, errNoLeader, true},
	} {
		p := &preparation{pending: usage.Only(1)}
		if over := p.endsWith(tt.resp, tt.err); over != tt.over {
			t.Errorf("%s: have %v, want %v", tt.reason, over, tt.over)
		}
	}
}

func TestAPreparationEndsWithItsTime(t *testing.T) {
	now := quota.Micros(9)
	r := NewRounds(RoundsConfig{Mono: func() quota.Micros { return now }})
	r.preparing = &preparation{pending: usage.All, until: 10}
	if wait := r.Prepare(t.Context(), &quota.Config{}); wait != 1 {
		t.Errorf("the adoption waits for %d, want 1", wait)
	}
	now++
	if wait := r.Prepare(t.Context(), &quota.Config{}); wait != 0 || r.preparing != nil {
		t.Errorf("the adoption waits for %d after its time", wait)
	}
}
