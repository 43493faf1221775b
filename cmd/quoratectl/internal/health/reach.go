package health

import (
	"net"
	"slices"
)

// judgeSilence adds the problem of an endpoint that does not answer. If the other nodes hear its node, the fault lies
// between this machine and that node. newest is nil if no endpoint answers.
func (s *Status) judgeSilence(n, newest *Node) {
	name := s.runningAt(n.Endpoint, newest)
	if name == "" {
		s.bad("%s is not responding: %s", n.Endpoint, n.Error)
		return
	}
	s.Unreached = append(s.Unreached, name)
	s.bad("this machine cannot reach %s, although other coordinators can: %s: %s", name, n.Endpoint, n.Error)
}

// runningAt returns the node at a silent endpoint if newest hears it, and "" otherwise. It returns the endpoint itself
// if several such nodes could be there.
func (s *Status) runningAt(endpoint string, newest *Node) string {
	if newest == nil {
		return ""
	}
	candidates := s.unseen(newest)
	isLeader := func(m Member) bool { return m.Node == newest.Leader }
	if endpoint == newest.LeaderAddress && slices.ContainsFunc(candidates, isLeader) {
		return newest.Leader
	}
	elsewhere := func(m Member) bool { return hostOf(m.RaftAddress) != hostOf(endpoint) }
	if onHost := slices.DeleteFunc(slices.Clone(candidates), elsewhere); len(onHost) > 0 {
		candidates = onHost
	}
	mayBeDown := func(m Member) bool { return !m.Answers && !isLeader(m) }
	switch {
	case len(candidates) == 0 || slices.ContainsFunc(candidates, mayBeDown):
		return ""
	case len(candidates) == 1:
		return candidates[0].Node
	}
	return endpoint
}

// unseen returns the members of a node's cluster that have not answered this machine.
func (s *Status) unseen(of *Node) []Member {
	return slices.DeleteFunc(slices.Clone(of.Members), func(m Member) bool {
		return slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Reachable && n.Node == m.Node })
	})
}

// follows reports whether a member is the leader, or has told this machine that it follows the leader.
func (s *Status) follows(m Member) bool {
	saysSo := func(n Node) bool { return n.Node == m.Node && n.Leader == s.Leader }
	return m.Node == s.Leader || slices.ContainsFunc(s.Nodes, saysSo)
}

// LeaderUnreached reports whether the cluster has a leader that this machine cannot reach. Then FailureTolerance is
// only a lower bound.
func (s Status) LeaderUnreached() bool { return slices.Contains(s.Unreached, s.Leader) }

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}
