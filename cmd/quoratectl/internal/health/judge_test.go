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
		want   string // a substring of the problems; empty if there must be none
	}{
		{"a follower that is a moment behind", Node{Endpoint: "b", Reachable: true, Ready: true, Node: "n2",
			Role: "follower", AppliedIndex: 4990, Members: members}, ""},
		{"a follower that cannot restore a snapshot", Node{Endpoint: "b", Reachable: true, Ready: true, Node: "n2",
			Role: "follower", AppliedIndex: 12, Members: members}, "n2 is 4988 Raft entries behind"},
	} {
		s := Judge([]Node{leader, tt.other})
		if have := strings.Join(s.Problems, "\n"); (have == "") != (tt.want == "") || !strings.Contains(have, tt.want) {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestSilentEndpoints(t *testing.T) {
	// up returns a reachable node. n1 is the leader, and is in contact with the members in heard.
	up := func(name, role, heard string) Node {
		n := Node{Reachable: true, Ready: true, Node: name, Role: role, Leader: "n1", LeaderAddress: "n1:7600"}
		for _, m := range []string{"n1", "n2", "n3"} {
			answers := strings.Contains(heard, m)
			n.Members = append(n.Members, Member{ID: m, Node: m, RaftAddress: m + ":7601", Voter: true, Answers: answers})
		}
		return n
	}
	silent := func(host string) Node { return Node{Endpoint: host + ":7600", Error: "timeout"} }
	n1 := up("n1", "leader", "n1 n2 n3")
	n2 := up("n2", "follower", "")
	n3 := up("n3", "follower", "")
	for _, tt := range []struct {
		reason         string
		nodes          []Node
		want, unwanted string
	}{
		{"a follower", []Node{n1, silent("n2"), n3}, "this machine cannot reach n2,", "removed"},
		{"by another name", []Node{n1, silent("tunnel"), n3}, "this machine cannot reach n2,", "removed"},
		{"two followers", []Node{n1, silent("n2"), silent("n3")}, "this machine cannot reach n3,", "removed"},
		{"the leader", []Node{silent("n1"), n2, n3}, "this machine cannot reach n1,", "is not responding"},
		{"a leader that is no endpoint", []Node{n2}, "this machine cannot reach n1,", "is not responding"},
		{"a node that is down", []Node{up("n1", "leader", "n1 n2"), n2, silent("n3")}, "is not responding", "machine"},
		{"a node that stores nothing", []Node{up("n1", "leader", "n1 n2"), n2, n3}, "n3 is running, but", "responding"},
		{"a removed node", []Node{n1, n2, n3, silent("n4")}, "n4:7600 may be the address of a node that was", "machine"},
	} {
		have := strings.Join(Judge(tt.nodes).Problems, "\n")
		if !strings.Contains(have, tt.want) || strings.Contains(have, tt.unwanted) {
			t.Errorf("%s: have %q, want %q without %q", tt.reason, have, tt.want, tt.unwanted)
		}
	}
}
