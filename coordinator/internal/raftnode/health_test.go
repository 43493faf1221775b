package raftnode

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// production gives a node the timeouts that `quoratectl init` writes, and keeps its whole log.
func production(cfg *Config) {
	cfg.Timeouts = Timeouts{Stall: 25 * time.Second}
	cfg.SnapshotThreshold = 4096
}

// healthyVoters returns how many voters a leader counts as healthy.
func healthyVoters(leader *member) int {
	_, healthy := Voters(leader.node.Status().Members)
	return healthy
}

// healthyLeader waits until the leader counts all nodes as healthy.
func (c *cluster) healthyLeader() *member {
	c.t.Helper()
	leader := c.leader()
	eventually(c.t, "all nodes are healthy", func() bool { return healthyVoters(leader) == len(c.members) })
	return leader
}

// fillDisk makes a node's writes fail. The node goes on answering heartbeats, as it does between the restarts by its
// supervisor. It must be stopped before an election, because raft panics if it cannot store a term.
func (c *cluster) fillDisk(m *member) {
	c.t.Helper()
	last := c.leader().node.raft.LastIndex()
	eventually(c.t, "the node has read its log", func() bool { return m.node.raft.AppliedIndex() == last })
	c.t.Cleanup(func() { c.kill(m) })
	m.node.failOnce.Do(func() {})
	if err := m.node.bolt.Close(); err != nil {
		c.t.Fatal(err)
	}
}

func TestFollowerWithAFullDiskIsUnhealthyUntilItHasCaughtUp(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 3, production)
		leader := c.healthyLeader()
		full := c.followers(leader)[0]
		c.fillDisk(full)
		c.propose("a")
		for second := range 30 {
			time.Sleep(time.Second)
			if have := healthyVoters(leader); have != 2 {
				t.Fatalf("after %d s: have %d healthy voters, want 2", second+1, have)
			}
		}
		if silence := time.Since(full.node.raft.LastContact()); silence > time.Second {
			t.Errorf("the follower has not answered a heartbeat for %s, so the test shows nothing", silence)
		}
		c.kill(full)
		c.start(full)
		c.healthyLeader()
		c.agree("[a]")
	})
}

func TestRestartedFollowerIsHealthyWithinSeconds(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 3, production)
		restarted := c.followers(c.healthyLeader())[0]
		c.kill(restarted)
		c.propose("a")
		time.Sleep(30 * time.Second)
		c.start(restarted)
		began := time.Now()
		c.healthyLeader()
		if took := time.Since(began); took > 3*time.Second {
			t.Errorf("it is healthy after %s", took)
		}
	})
}

func TestDistantFollowerOfABusyLeaderStaysHealthy(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var l links
		c := newCluster(t, 3, production, l.configure)
		leader := c.healthyLeader()
		l.to.Store(c.followers(leader)[0].cfg.Bind, link{bytesPerSecond: 2 << 20, roundTrip: 240 * time.Millisecond})
		for i := range 200 {
			size := 100
			if i >= 50 && i < 90 { // an import
				size = 200_000
			}
			if _, err := leader.node.Propose(t.Context(), incompressible(size)); err != nil {
				t.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
			if have := healthyVoters(leader); have != 3 {
				t.Fatalf("after entry %d: have %d healthy voters, want 3", i, have)
			}
		}
	})
}

// Each fault is so recent that the leader's status does not show it yet.
func TestChangesAskTheVotersFirst(t *testing.T) {
	for name, fail := range map[string]func(*cluster, *silence, *member){
		"killed":    func(c *cluster, _ *silence, m *member) { c.kill(m) },
		"frozen":    func(_ *cluster, s *silence, m *member) { s.addresses.Store(m.cfg.Bind, true) },
		"full disk": func(c *cluster, _ *silence, m *member) { c.fillDisk(m) },
	} {
		start := func(t *testing.T) (c *cluster, leader, failed, other *member) {
			t.Helper()
			var s silence
			c = newCluster(t, 3, s.configure, production)
			leader = c.healthyLeader()
			failed = c.followers(leader)[0]
			fail(c, &s, failed)
			return c, leader, failed, c.followers(leader)[1]
		}
		bubbletest.Subtest(t, name+", remove", func(t *testing.T) {
			c, leader, failed, other := start(t)
			wantRefusal(t, leader.node.Remove(other.cfg.Node), "not a quorum: "+failed.cfg.Node+" did not store")
			c.propose("a")
			if err := leader.node.Remove(failed.cfg.Node); err != nil {
				t.Errorf("remove the failed node: %v", err)
			}
			c.propose("b")
		})
		bubbletest.Subtest(t, name+", step down", func(t *testing.T) {
			c, leader, failed, other := start(t)
			wantRefusal(t, leader.node.StepDownTo(failed.cfg.Node), "because "+failed.cfg.Node+" did not store")
			c.kill(failed)
			if err := leader.node.StepDownTo(other.cfg.Node); err != nil {
				t.Fatal(err)
			}
			if have := c.leader(); have != other {
				t.Errorf("have the leader %s, want %s", have.cfg.Node, other.cfg.Node)
			}
		})
	}
}

func wantRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.Is(err, ErrMember) || !strings.Contains(err.Error(), text) {
		t.Fatalf("have %v, want a refusal with %q", err, text)
	}
}

func TestStepDownToEachNode(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 5, production)
		wantRefusal(t, c.leader().node.StepDownTo("n9"), "there is no member n9")
		for _, next := range []int{4, 2, 2, 0, 3, 1} {
			want := c.members[next]
			if err := c.leader().node.StepDownTo(want.cfg.Node); err != nil {
				t.Fatal(err)
			}
			if have := c.leader(); have != want {
				t.Fatalf("have the leader %s, want %s", have.cfg.Node, want.cfg.Node)
			}
		}
		if err := c.members[0].node.StepDownTo("n3"); !errors.Is(err, ErrNotLeader) {
			t.Errorf("a follower: have %v", err)
		}
	})
}
