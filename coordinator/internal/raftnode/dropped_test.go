package raftnode

import (
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// recoverApart cuts off a node and recovers it. The others go on, with a higher term and a longer log than it has.
func recoverApart(t *testing.T) (c *cluster, survivor *member, lost []*member) {
	t.Helper()
	c = newCluster(t, 3)
	c.propose("a")
	c.agree("[a]")
	survivor, lost = c.members[0], c.members[1:]
	c.network.set(survivor.cfg.Bind, true)
	c.stop(survivor)
	for range 4 {
		c.stop(lost[0])
		c.stop(lost[1])
		c.start(lost...)
		c.propose("lost")
	}
	survivor.cfg.FSM = &list{}
	if _, err := RecoverWithout(t.Context(), survivor.cfg, nil, false); err != nil {
		t.Fatal(err)
	}
	return c, survivor, lost
}

func TestDroppedMembersCannotDeposeTheSurvivor(t *testing.T) {
	for reason, startsFenced := range map[string]bool{"the link returns later": true, "it returns at once": false} {
		t.Run(reason, func(t *testing.T) {
			bubbletest.Run(t, func(t *testing.T) { testDroppedMembers(t, startsFenced) })
		})
	}
}

func testDroppedMembers(t *testing.T, startsFenced bool) {
	c, survivor, lost := recoverApart(t)
	c.network.set(survivor.cfg.Bind, startsFenced)
	c.start(survivor)
	eventually(t, "the survivor commits", func() bool {
		_, err := survivor.node.Propose(t.Context(), []byte("top-up"))
		return err == nil
	})
	c.network.set(survivor.cfg.Bind, false)
	for _, m := range lost {
		eventually(t, m.cfg.Node+" stops", func() bool { return len(m.done) > 0 })
	}
	for _, m := range lost {
		if err := c.stop(m); !errors.Is(err, ErrRemoved) {
			t.Errorf("%s has ended with %v", m.cfg.Node, err)
		}
	}
	m := lost[0]
	m.cfg.FSM = &list{}
	if _, err := RecoverWithout(t.Context(), m.cfg, nil, true); !errors.Is(err, ErrRecover) {
		t.Errorf("a second recovery: have %v", err)
	}

	lose(t, m)
	c.start(m)
	m.cfg.Advertise = m.cfg.Bind
	c.admit(m)
	c.propose("b")
	c.agree("[a top-up b]")

	// The new member knows the dropped ones too, also after a restart.
	c.stop(m)
	c.start(m)
	eventually(t, "the new member leads", func() bool {
		if c.leader() == m {
			return true
		}
		survivor.node.HandOver()
		return false
	})
	c.start(lost[1])
	time.Sleep(time.Second)
	if err := m.node.Add(lost[1].cfg.Node); !errors.Is(err, ErrMember) {
		t.Errorf("adding a node with its old data: have %v", err)
	}
}
