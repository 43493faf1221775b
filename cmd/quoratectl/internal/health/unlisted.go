package health

import (
	"net"
	"slices"
)

// Unlisted returns the probable gRPC addresses of the running members that were not asked, such as those that joined
// after the endpoints were configured.
//
// The cluster knows only their Raft addresses. If the leader serves gRPC on the host of its Raft address, as it does by
// default, the others probably do so too, on the same port.
func (s Status) Unlisted() (endpoints []string) {
	leader := s.leaderNode()
	if leader == nil {
		return nil
	}
	leaderHost, port, _ := net.SplitHostPort(leader.LeaderAddress)
	if !slices.ContainsFunc(leader.Members, func(m Member) bool { return hostOf(m.RaftAddress) == leaderHost }) {
		return nil
	}
	for _, m := range s.unseen(leader) {
		host := hostOf(m.RaftAddress)
		wasQueried := slices.ContainsFunc(s.Nodes, func(n Node) bool { return hostOf(n.Endpoint) == host })
		if m.Answers && !wasQueried {
			endpoints = append(endpoints, net.JoinHostPort(host, port))
		}
	}
	return endpoints
}

// With adds the response from an address returned by Unlisted. That address was a guess, so it is ignored if it is
// unreachable or belongs to some other node.
func (s Status) With(n Node) Status {
	leader := s.leaderNode()
	if leader == nil || n.Cluster != leader.Cluster {
		return s
	}
	if !slices.ContainsFunc(s.unseen(leader), func(m Member) bool { return m.Node == n.Node }) {
		return s
	}
	return Judge(append(slices.Clone(s.Nodes), n))
}

// leaderNode returns the leader's status, or nil.
func (s Status) leaderNode() *Node {
	for i, n := range s.Nodes {
		if n.Role == "leader" && n.Node == s.Leader {
			return &s.Nodes[i]
		}
	}
	return nil
}
