package health

import (
	"net"
	"slices"
)

// checkUnreachable adds the problem for an unresponsive endpoint. If the other nodes can reach its node, the fault lies
// between this machine and that node. newest is nil if no endpoint responded.
func (s *Status) checkUnreachable(n, newest *Node) {
	name := s.runningAt(n.Endpoint, newest)
	if name == "" {
		s.addProblem("%s is not responding: %s", n.Endpoint, n.Error)
		return
	}
	s.Unreached = append(s.Unreached, name)
	s.addProblem("this machine cannot reach %s, although other coordinators could a moment ago: %s: %s",
		name, n.Endpoint, n.Error)
}

// runningAt returns the name of the node behind an unresponsive endpoint if newest is in contact with it, and ""
// otherwise. If several nodes qualify, it returns the endpoint itself.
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

// unseen returns the members of a node's cluster that have not responded to this machine.
func (s *Status) unseen(node *Node) []Member {
	return slices.DeleteFunc(slices.Clone(node.Members), func(m Member) bool {
		return slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Reachable && n.Node == m.Node })
	})
}

// follows reports whether a member is the leader, or has reported the same leader to this machine.
func (s *Status) follows(m Member) bool {
	reportsLeader := func(n Node) bool { return n.Node == m.Node && n.Leader == s.Leader }
	return m.Node == s.Leader || slices.ContainsFunc(s.Nodes, reportsLeader)
}

// LeaderUnreached reports whether the cluster has a leader that this machine cannot reach. Then FailureTolerance is
// only a lower bound.
func (s Status) LeaderUnreached() bool { return slices.Contains(s.Unreached, s.Leader) }

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}
