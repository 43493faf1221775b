package raftnode

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// tooOld returns why a node with this protocol number cannot take part, "" if it can. Nodes of every release show
// this text.
func (c Config) tooOld(node string, protocol uint32) string {
	if c.Version == nil {
		return ""
	}
	have := quota.ClusterVersion(protocol).OrFirst()
	required := quota.ClusterVersion(c.Version())
	if have >= required {
		return ""
	}
	return quota.TooOld("node "+node, have, required)
}

// Protocols asks all members for their protocol numbers, and returns them by Member.ID. A member that does not
// answer is missing.
func (n *Node) Protocols() map[string]uint32 {
	servers := n.servers()
	answers := make([]hello, len(servers))
	var asking sync.WaitGroup
	for i, s := range servers {
		if _, address := splitAddress(s.Address); s.ID != n.id {
			asking.Go(func() { answers[i], _ = n.stream.ask(address, purposeAsk, askTimeout) })
		}
	}
	asking.Wait()
	all := map[string]uint32{string(n.id): max(n.cfg.Protocol, 1)}
	for i, h := range answers {
		if id := servers[i].ID; memberID(h.Node, h.Directory) == id {
			all[string(id)] = max(h.Protocol, 1)
		}
	}
	return all
}
