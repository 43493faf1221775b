package health

import (
	"strings"
	"testing"
)

func TestClusterProblemsThatOnlyTheLeaderShows(t *testing.T) {
	members := []Member{{ID: "n1/A", Node: "n1", Voter: true, Answers: true}, {ID: "n2/B", Node: "n2", Voter: true,
		Answers: true}}
	leader := Node{Endpoint: "a", Reachable: true, Ready: true, Node: "n1", Role: "leader", Leader: "n1",
		AppliedIndex: 5000, Members: members}
	for _, tt := range []struct {
		reason string
		other  Node
		want   string // a part of the only problem, or of the last one
	}{
		{"a follower that is a moment behind", Node{Endpoint: "b", Reachable: true, Ready: true, Node: "n2",
			Role: "follower", AppliedIndex: 4990, Members: members}, ""},
		{"a follower that cannot restore a snapshot", Node{Endpoint: "b", Reachable: true, Ready: true, Node: "n2",
			Role: "follower", AppliedIndex: 12, Members: members}, "n2 lacks 4988 entries"},
		{"the address of a removed node", Node{Endpoint: "c:7600", Error: "refused"},
			"c:7600 may be the address of a node that was removed"},
	} {
		s := Judge([]Node{leader, tt.other})
		if have := strings.Join(s.Problems, "\n"); (have == "") != (tt.want == "") || !strings.Contains(have, tt.want) {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}
