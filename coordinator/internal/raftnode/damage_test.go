package raftnode

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func refuseBad(c *Config) {
	c.CheckEntry = func(entry []byte) error {
		if string(entry) == "bad" {
			return errors.New("bad entry")
		}
		return nil
	}
}

// rewrite changes an entry of the FSM in a node's store.
func rewrite(t *testing.T, store raft.LogStore, data string, change func(*raft.Log)) {
	t.Helper()
	last, _ := store.LastIndex()
	for index := last; index > 0; index-- {
		var l raft.Log
		if store.GetLog(index, &l) == nil && string(l.Data) == data {
			change(&l)
			if err := store.StoreLog(&l); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("the log has no entry %q", data)
}

func TestANodeDoesNotStartWithADamagedLog(t *testing.T) {
	t.Parallel()
	for what, change := range map[string]func(*raft.Log){
		"its data": func(l *raft.Log) { l.Data = []byte("bad") },
		"its type": func(l *raft.Log) { l.Type = raft.LogNoop },
	} {
		c := newCluster(t, 1, refuseBad)
		m := c.members[0]
		c.propose("a")
		c.kill(m)
		store, err := openBolt(m.cfg.DataDir)
		if err != nil {
			t.Fatal(err)
		}
		rewrite(t, store, "a", change)
		store.Close()
		if err := m.open(t.Context()); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: have %v", what, err)
		}
	}
}

// In virtual time, because another leader would send the entry intact.
func TestALeaderStopsRatherThanSendADamagedEntry(t *testing.T) {
	bubbletest.Run(t, testALeaderStopsRatherThanSendADamagedEntry)
}

func testALeaderStopsRatherThanSendADamagedEntry(t *testing.T) {
	c := newCluster(t, 3, refuseBad)
	behind := c.followers(c.leader())[0]
	c.kill(behind)
	c.propose("a")
	c.agree("[a]")
	leader := c.leader()
	rewrite(t, leader.node.bolt, "a", func(l *raft.Log) { l.Data = []byte("bad") })
	c.start(behind)
	eventually(t, "the leader stops", func() bool { return leader.node.raft.State() == raft.Shutdown })
	if err := c.stop(leader); !errors.Is(err, ErrDamaged) {
		t.Errorf("have %v", err)
	}
	c.agree("[a]")
}
