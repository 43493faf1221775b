package agentapi

import (
	"sync"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A report can be handled concurrently with a sync on the same stream, and both carry the agent's warnings.
func TestConcurrentRequestsOfAStreamNoteItsWarnings(t *testing.T) {
	st := new(stream)
	s := &Streams{byAgent: map[AgentID]*stream{{Region: "eu", Agent: "eu-1"}: st}}
	for _, tt := range []struct {
		text  string
		set   func(*stream, string)
		field *string
	}{
		{"lacks +scan", func(st *stream, text string) {
			s.setObstacle(st, &quota.SyncRequest{Seq: 1, Obstacle: text})
		}, &st.obstacle},
		{"allkeys-lru", s.setEviction, &st.eviction},
		{"redis", s.setOverload, &st.overload},
	} {
		t.Run(tt.text, func(t *testing.T) {
			var requests sync.WaitGroup
			for range 2 {
				requests.Go(func() { tt.set(st, tt.text) })
			}
			requests.Wait()
			if *tt.field != tt.text {
				t.Errorf("have %q, want %q", *tt.field, tt.text)
			}
		})
	}
}

func TestAnOverloadIsListedUntilItEnds(t *testing.T) {
	st := new(stream)
	s := &Streams{byAgent: map[AgentID]*stream{{Region: "eu", Agent: "eu-1"}: st}}
	for _, tt := range []struct{ reported, want string }{{"redis", "redis"}, {"\x1b[2J", "agent"}, {"", ""}} {
		s.setOverload(st, tt.reported)
		if have, listed := s.Overloads()["eu"]["eu-1"]; have != tt.want || listed != (tt.want != "") {
			t.Errorf("after %q: want %q, have %v", tt.reported, tt.want, s.Overloads())
		}
	}
}
