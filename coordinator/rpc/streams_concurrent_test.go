package rpc

import (
	"sync"
	"testing"
)

// A report passes while a sync of the same stream is answered, and both carry the agent's warnings.
func TestConcurrentRequestsOfAStreamNoteItsWarnings(t *testing.T) {
	st := new(stream)
	s := &streams{byAgent: map[agentID]*stream{{region: "eu", agent: "eu-1"}: st}}
	for _, tt := range []struct {
		text  string
		set   func(*stream, string)
		noted *string
	}{
		{"Redis is away", s.setObstacle, &st.obstacle},
		{"allkeys-lru", s.setEviction, &st.eviction},
		{"redis", s.setOverload, &st.overload},
	} {
		t.Run(tt.text, func(t *testing.T) {
			var requests sync.WaitGroup
			for range 2 {
				requests.Go(func() { tt.set(st, tt.text) })
			}
			requests.Wait()
			if *tt.noted != tt.text {
				t.Errorf("have %q, want %q", *tt.noted, tt.text)
			}
		})
	}
}
