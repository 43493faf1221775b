package raftnode

import (
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// silence stands for stopped processes: they send nothing and answer nothing, and no connection breaks.
type silence struct{ addresses sync.Map }

func (s *silence) has(address string) bool {
	_, silent := s.addresses.Load(address)
	return silent
}

type silenced struct {
	net.Conn
	from, to string
	silence  *silence
}

func (c silenced) Write(b []byte) (int, error) {
	if c.silence.has(c.from) || c.silence.has(c.to) {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (s *silence) configure(cfg *Config) {
	// As across regions, a node has less time to shut down than raft has for an election.
	cfg.Timeouts.Heartbeat, cfg.Timeouts.Transfer, cfg.Timeouts.Apply = time.Second, 900*time.Millisecond, 5*time.Second
	dial := cfg.Dial
	cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
		c, err := dial(network, to, timeout)
		if err != nil {
			return nil, err
		}
		return silenced{c, cfg.Bind, to, s}, nil
	}
}

func TestStepDownPassesOverASilentFollower(t *testing.T) {
	bubbletest.Run(t, testStepDownPassesOverASilentFollower)
}

func testStepDownPassesOverASilentFollower(t *testing.T) {
	var s silence
	c := newCluster(t, 3, s.configure)
	c.propose("a")
	c.agree("[a]")
	old := c.leader()
	silent := c.followers(old)[0] // raft's own choice among equal logs
	s.addresses.Store(silent.cfg.Bind, true)
	err := old.node.StepDown()
	if err != nil && !errors.Is(err, ErrMember) && !errors.Is(err, ErrNotLeader) {
		t.Errorf("have %v", err)
	}
	if next, ok := old.node.successor(askTimeout, 0); ok && next.ID == silent.node.id {
		t.Error("the silent follower is chosen")
	}
	eventually(t, "the follower that answers leads", func() bool {
		return c.leader(silent) != old || old.node.StepDown() == nil
	})
	s.addresses.Clear()
	c.propose("b")
	c.agree("[a b]")
	if err := c.stop(old); errors.Is(err, ErrStalled) {
		t.Errorf("the old leader has ended: %v", err)
	}
}

func TestStepDownWithoutAnAnswerChangesNothing(t *testing.T) {
	bubbletest.Run(t, testStepDownWithoutAnAnswerChangesNothing)
}

func testStepDownWithoutAnAnswerChangesNothing(t *testing.T) {
	var s silence
	c := newCluster(t, 2, s.configure)
	old := c.leader()
	s.addresses.Store(c.followers(old)[0].cfg.Bind, true)
	if err := old.node.StepDown(); !errors.Is(err, ErrMember) && !errors.Is(err, ErrNotLeader) {
		t.Errorf("have %v", err)
	}
	s.addresses.Clear()
	c.propose("a")
	c.agree("[a]")
	if err := c.stop(old); errors.Is(err, ErrStalled) {
		t.Errorf("the old leader has ended: %v", err)
	}
}
