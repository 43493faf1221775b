//go:build !race

// hashicorp/raft 1.7.3 reads a follower's id without its lock while it stores the follower's new address. The id stays the
// same, but the race detector may report it. So `make test` runs these tests by themselves, without the detector.

package raftnode

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestANodeMovesToAnotherAddress(t *testing.T) {
	bubbletest.Run(t, testANodeMovesToAnotherAddress)
}

func testANodeMovesToAnotherAddress(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	m := c.followers(c.leader())[0]
	c.kill(m)
	_, port, _ := strings.Cut(m.cfg.Bind, ":")
	m.cfg.Bind = host(8) + ":" + port
	m.cfg.Advertise, m.cfg.Dial = m.cfg.Bind, c.network.dialer(m.cfg.Bind)
	c.start(m)
	c.votes(m, true)
	c.propose("b")
	c.agree("[a b]")
}

// All machines get new addresses while they are off, and the operator writes these into the settings. No leader can tell the
// nodes, because there is none before they find each other.
func TestAllNodesMoveAtOnce(t *testing.T) { bubbletest.Run(t, testAllNodesMoveAtOnce) }

func testAllNodesMoveAtOnce(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	var servers []Server
	for i, m := range c.members {
		c.stop(m)
		_, port, _ := strings.Cut(m.cfg.Bind, ":")
		servers = append(servers, Server{m.cfg.Node, host(10+i) + ":" + port})
	}
	for i, m := range c.members {
		m.cfg.Bind, m.cfg.Advertise, m.cfg.InitialCluster = servers[i].Address, servers[i].Address, servers
		m.cfg.Dial = c.network.dialer(m.cfg.Bind)
	}
	c.start(c.members...)
	c.propose("b")
	c.agree("[a b]")
	eventually(t, "the members have their new addresses", func() bool {
		return !slices.ContainsFunc(c.leader().node.Status().Members, func(m Member) bool {
			return m.Node != c.leader().cfg.Node && !slices.Contains(servers, Server{m.Node, m.Address})
		})
	})
}
