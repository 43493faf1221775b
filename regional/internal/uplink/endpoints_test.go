package uplink

import (
	"slices"
	"testing"
)

// A leader that fell silent was asked again before a node that could have named the new one, and
// the region lost its session.
func TestASilentLeaderIsAskedLast(t *testing.T) {
	e := newEndpoints([]string{"a", "b", "c"})
	first := e.next()
	leader := e.order[0] // the next in turn, too
	e.leader = leader
	if got := e.next(); got != leader {
		t.Fatalf("asked %s, want the leader %s that %s named", got, leader, first)
	}
	var asked []string
	for range 3 {
		asked = append(asked, e.next())
	}
	if asked[2] != leader || !slices.Contains(asked, first) {
		t.Errorf("after the leader %s fell silent, asked %v, want it last", leader, asked)
	}
	e.leader = "elsewhere:1"
	if got := e.next(); got != "elsewhere:1" || len(e.order) != 3 {
		t.Errorf("asked %s and know %v, want the named address and the three nodes", got, e.order)
	}
}

func TestANodeThatIsDownIsSkippedForTheTimeOfAnElection(t *testing.T) {
	e := endpoints{order: []string{"a", "b", "c"}}
	e.next()
	e.failed()
	asked := ""
	for range 13 {
		asked += e.next()
	}
	if want := "bcbcbcbcbcbca"; asked != want {
		t.Errorf("asked %s, want %s", asked, want)
	}
	e.failed()
	e.leader = "a"
	if have := e.next(); have != "a" {
		t.Errorf("asked %s, although a follower has named a", have)
	}
}
