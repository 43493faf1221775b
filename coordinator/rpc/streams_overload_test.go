package rpc

import "testing"

func TestAnOverloadIsListedUntilItEnds(t *testing.T) {
	st := new(stream)
	s := &streams{byAgent: map[agentID]*stream{{region: "eu", agent: "eu-1"}: st}}
	for _, tt := range []struct{ reported, want string }{{"redis", "redis"}, {"\x1b[2J", "agent"}, {"", ""}} {
		s.setOverload(st, tt.reported)
		if have, listed := s.overloads()["eu"]["eu-1"]; have != tt.want || listed != (tt.want != "") {
			t.Errorf("after %q: want %q, have %v", tt.reported, tt.want, s.overloads())
		}
	}
}
