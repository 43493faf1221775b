package raftnode

import (
	"errors"
	"maps"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestANodeThatIsTooOldTakesNoPart(t *testing.T) {
	bubbletest.Run(t, testANodeThatIsTooOldTakesNoPart)
}

func testANodeThatIsTooOldTakesNoPart(t *testing.T) {
	var version atomic.Uint32
	version.Store(1)
	c := plan(t, 3, func(cfg *Config) { cfg.Protocol, cfg.Version = 2, version.Load })
	asOld := func(m *member) *member {
		m.cfg.Protocol, m.cfg.Version = 0, nil
		return m
	}
	n1, n2, old := c.members[0], c.members[1], asOld(c.members[2])
	c.start(c.members...)
	want := map[string]uint32{string(n1.node.id): 2, string(n2.node.id): 2, string(old.node.id): 1}
	eventually(t, "all members say their protocols", func() bool { return maps.Equal(n1.node.Protocols(), want) })

	oldID := old.node.id
	if err := c.stop(old); err != nil {
		t.Fatal(err)
	}
	if have, ok := n1.node.Protocols()[string(oldID)]; ok {
		t.Errorf("have protocol %d of a member that does not run", have)
	}
	waiting := asOld(c.newcomer(4))
	version.Store(2)
	c.start(old, waiting)
	const text = "is too old: it works at cluster version 1, and version 2 is required"
	for what, try := range map[string]func() error{
		"it dials": func() error {
			_, err := old.node.stream.Dial(memberAddress(n1.node.id, n1.cfg.Bind), askTimeout)
			return err
		},
		"it is dialed": func() error {
			_, err := n1.node.stream.Dial(memberAddress(oldID, old.cfg.Bind), askTimeout)
			return err
		},
	} {
		if err := try(); err == nil || !strings.Contains(err.Error(), "node n3 "+text) {
			t.Errorf("%s: have %v, want %q", what, err, text)
		}
	}
	eventually(t, "a node that is too old is not added", func() bool {
		err := c.leader().node.Add("n4")
		if err == nil {
			t.Fatal("n4 was added")
		}
		return errors.Is(err, ErrMember) && strings.Contains(err.Error(), "node n4 "+text)
	})
}
