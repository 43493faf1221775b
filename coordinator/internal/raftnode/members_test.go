package raftnode

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// newcomer adds a node to the plan that was not there at the first start.
func (c *cluster) newcomer(i int) *member {
	m := &member{cfg: c.members[0].cfg}
	m.cfg.Node = fmt.Sprintf("n%d", i)
	_, port, _ := strings.Cut(m.cfg.Bind, ":")
	m.cfg.Bind = host(i-1) + ":" + port
	m.cfg.Advertise = m.cfg.Bind
	m.cfg.DataDir = c.t.TempDir()
	m.cfg.Dial = c.network.dialer(m.cfg.Bind)
	c.members = append(c.members, m)
	return m
}

// admit waits until a node asks for it, and admits it.
func (c *cluster) admit(m *member) {
	c.t.Helper()
	eventually(c.t, "admit "+m.cfg.Node, func() bool { return c.leader().node.Add(m.cfg.Node) == nil })
	c.votes(m, true)
}

// votes waits until the leader counts a node's vote, or has no such member.
func (c *cluster) votes(m *member, want bool) {
	c.t.Helper()
	eventually(c.t, fmt.Sprintf("%s votes: %v", m.cfg.Node, want), func() bool {
		return slices.ContainsFunc(c.leader().node.Status().Members, func(s Member) bool {
			return s.Voter && s.Address == m.cfg.Advertise && s.Node == m.cfg.Node && (m.node == nil || s.ID == string(m.node.id))
		}) == want
	})
}

// id returns the members of a node's name.
func (c *cluster) ids(node string) (out []string) {
	for _, m := range c.leader().node.Status().Members {
		if m.Node == node {
			out = append(out, m.ID)
		}
	}
	return out
}

func TestThreeNodesBecomeFiveAndThreeAgain(t *testing.T) {
	bubbletest.Run(t, testThreeNodesBecomeFiveAndThreeAgain)
}

func testThreeNodesBecomeFiveAndThreeAgain(t *testing.T) {
	c := newCluster(t, 3)
	for _, m := range c.members {
		m.cfg.Advertise = m.cfg.Bind
	}
	want := []string{}
	for i := range 50 { // more than one snapshot
		want = append(want, fmt.Sprint(i))
		c.propose(fmt.Sprint(i))
	}
	n4, n5 := c.newcomer(4), c.newcomer(5)
	c.start(n4, n5)
	if err := c.leader().node.Add("n9"); !errors.Is(err, ErrMember) ||
		!strings.Contains(err.Error(), "no node n9 is waiting to be admitted") {
		t.Errorf("a node that is not there: have %v", err)
	}
	c.admit(n4)
	c.admit(n5)
	c.agree(fmt.Sprint(want))

	// Two of five may fail.
	gone := c.followers(c.leader())[:2]
	for _, m := range gone {
		c.kill(m)
	}
	c.propose("five")
	for _, m := range gone {
		eventually(t, "remove "+m.cfg.Node, func() bool { return c.leader().node.Remove(m.cfg.Node) == nil })
		c.votes(m, false)
	}
	c.propose("three")
	c.agree(fmt.Sprint(append(want, "five", "three")))
}

func TestARemovedNodeEnds(t *testing.T) { bubbletest.Run(t, testARemovedNodeEnds) }

func testARemovedNodeEnds(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	l := c.leader()
	if err := l.node.Remove(l.cfg.Node); !errors.Is(err, ErrMember) || !strings.Contains(err.Error(), "step-down") {
		t.Errorf("the leader: have %v", err)
	}
	if err := l.node.Remove("n9"); !errors.Is(err, ErrMember) {
		t.Errorf("a stranger: have %v", err)
	}
	gone := c.followers(l)[0]
	eventually(t, "remove it", func() bool { return c.leader().node.Remove(gone.cfg.Node) == nil })
	select {
	case err := <-gone.done:
		if !errors.Is(err, ErrRemoved) || !strings.Contains(err.Error(), "quoratectl cluster add "+gone.cfg.Node) {
			t.Errorf("have %v, want %v and the way back", err, ErrRemoved)
		}
		gone.node = nil
	case <-time.After(time.Minute):
		t.Error("it still runs after a minute")
	}
	c.propose("b")

	// Two are left, and one of them does not answer.
	other := c.followers(c.leader())
	other = slices.DeleteFunc(other, func(m *member) bool { return m == gone })
	c.kill(other[0])
	if err := l.node.Remove(other[0].cfg.Node); err == nil {
		return // the leader goes on alone
	} else if !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrMember) && !errors.Is(err, ErrUnknown) {
		t.Errorf("have %v", err)
	}
}

// Each of two operators sees that the others can go on without the node that he removes. Without both they could not.
// It runs in real time, because the second removal waits for a mutex.
func TestTwoNodesAreRemovedAtOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.propose("a")
	fourth := c.newcomer(4)
	c.start(fourth)
	c.admit(fourth)
	l := c.leader()
	away := c.followers(l)[0]
	c.kill(away)
	eventually(t, "the leader misses it", func() bool {
		l = c.leader()
		_, answer := Voters(l.node.Status().Members)
		return answer == 3
	})
	removed := make(chan error)
	for _, m := range slices.DeleteFunc(c.followers(l), func(m *member) bool { return m == away }) {
		go func() { removed <- l.node.Remove(m.cfg.Node) }()
	}
	one, two := <-removed, <-removed
	if one == nil && two == nil {
		t.Error("both were removed")
	}
	c.propose("b")
}

// A node with an empty directory under its old name and address has no vote, so what was acknowledged
// stays. It gets the vote when somebody admits it.
func TestALostDirectoryIsReplaced(t *testing.T) { bubbletest.Run(t, testALostDirectoryIsReplaced) }

func testALostDirectoryIsReplaced(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	leader := c.leader()
	lost, lags := c.followers(leader)[0], c.followers(leader)[1]
	c.kill(lags)
	c.propose("b") // known to the leader and to the node that loses its directory
	c.kill(leader)
	c.stop(lost)
	lose(t, lost)
	opened := opening(t.Context(), lost)
	calls := watch(lags)
	c.start(lags)
	if err := <-opened; err != nil {
		t.Fatal(err)
	}
	calls.rounds(t, lost.cfg.Bind, 6) // it tries to be elected
	for _, m := range []*member{lost, lags} {
		if m.node.Status().Role == "leader" {
			t.Fatalf("%s leads, and has lost an acknowledged entry", m.cfg.Node)
		}
	}

	c.start(leader)
	c.propose("c")
	old := c.ids(lost.cfg.Node)
	lost.cfg.Advertise = lost.cfg.Bind
	c.admit(lost)
	if err := c.leader().node.Remove(lost.cfg.Node); !errors.Is(err, ErrMember) || !strings.Contains(err.Error(), "two data directories") {
		t.Errorf("which of the two? have %v", err)
	}
	eventually(t, "remove the lost member", func() bool { return c.leader().node.Remove(old[0]) == nil })
	c.propose("d")
	c.agree("[a b c d]")
	if have := c.ids(lost.cfg.Node); len(have) != 1 || have[0] == old[0] {
		t.Errorf("have %v, and not only the new one", have)
	}
}

func TestStepDown(t *testing.T) { bubbletest.Run(t, testStepDown) }

func testStepDown(t *testing.T) {
	c := newCluster(t, 3)
	l := c.leader()
	if err := c.followers(l)[0].node.StepDown(); !errors.Is(err, ErrNotLeader) {
		t.Errorf("a follower: have %v", err)
	}
	eventually(t, "another leader", func() bool {
		l := c.leader()
		return l.node.StepDown() == nil && c.leader() != l
	})
	c.propose("a")
	c.agree("[a]")
	alone := newCluster(t, 1)
	if err := alone.leader().node.StepDown(); !errors.Is(err, ErrMember) {
		t.Errorf("a single node: have %v", err)
	}
}

func TestTheLastNodeGoesOnAlone(t *testing.T) { bubbletest.Run(t, testTheLastNodeGoesOnAlone) }

func testTheLastNodeGoesOnAlone(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	c.agree("[a]")
	keeps, lost := c.members[0], c.members[1:]
	c.stop(keeps)
	keeps.cfg.FSM = &list{}
	if _, err := RecoverWithout(t.Context(), keeps.cfg, nil, false); !errors.Is(err, ErrRecover) ||
		!strings.Contains(err.Error(), "Start this node as usual") {
		t.Errorf("while the others run: have %v", err)
	}
	for _, m := range lost {
		c.stop(m)
		lose(t, m)
	}
	for _, check := range []bool{true, false} {
		r, err := RecoverWithout(t.Context(), keeps.cfg, nil, check)
		if err != nil || r.Index == 0 || len(r.Members) != 3 {
			t.Fatalf("have %+v, %v", r, err)
		}
	}
	c.start(keeps)
	c.propose("b")
	c.start(lost...)
	for _, m := range lost {
		m.cfg.Advertise = m.cfg.Bind
		c.admit(m)
	}
	c.propose("c")
	c.agree("[a b c]")
	empty := lost[0].cfg
	empty.DataDir, empty.FSM = t.TempDir(), &list{}
	if _, err := RecoverWithout(t.Context(), empty, nil, true); !errors.Is(err, ErrRecover) {
		t.Errorf("an empty directory: have %v", err)
	}
}

// If somebody answers at the address of a member and cannot be asked, the member may run.
func TestNobodyGoesOnAloneBesideAStranger(t *testing.T) {
	bubbletest.Run(t, testNobodyGoesOnAloneBesideAStranger)
}

func testNobodyGoesOnAloneBesideAStranger(t *testing.T) {
	c := newCluster(t, 2)
	c.propose("a")
	keeps, other := c.members[0], c.members[1]
	c.stop(keeps)
	c.stop(other)
	l, err := bubbletest.Listen("tcp", other.cfg.Bind)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			conn.Close()
		}
	}()
	keeps.cfg.FSM = &list{}
	if _, err := RecoverWithout(t.Context(), keeps.cfg, nil, false); !errors.Is(err, ErrRecover) ||
		!strings.Contains(err.Error(), "including TLS") {
		t.Errorf("have %v", err)
	}
}

// The leader waits for a distant newcomer to store an entry before it gives it a vote. A removal is done sooner.
func TestARemovedNewcomerIsNotPromoted(t *testing.T) {
	for delay := time.Duration(0); delay < 4*time.Second; delay += 400 * time.Millisecond {
		bubbletest.Subtest(t, delay.String(), func(t *testing.T) {
			var l links
			c := newCluster(t, 3, production, l.configure)
			leader := c.healthyLeader()
			n4 := c.newcomer(4)
			l.to.Store(n4.cfg.Bind, link{bytesPerSecond: 1 << 20, roundTrip: 600 * time.Millisecond})
			c.start(n4)
			eventually(t, "admit n4", func() bool { return leader.node.Add("n4") == nil })
			time.Sleep(delay)
			if err := leader.node.Remove("n4"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
			if have := c.ids("n4"); len(have) > 0 {
				t.Errorf("%s is a member again", have)
			}
		})
	}
}
