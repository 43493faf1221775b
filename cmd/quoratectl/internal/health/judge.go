package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/text/shell"
)

// Judge compares the statuses that the nodes reported, and lists the cluster's problems.
func Judge(nodes []Node) Status {
	s := Status{Problems: []string{}, Nodes: nodes, Version: versionOf(nodes)}
	var newest *Node // the reachable node in the highest term
	for i := range nodes {
		n := &nodes[i]
		if !n.Reachable {
			continue
		}
		s.checkNode(n)
		if newest == nil || n.Term > newest.Term || n.Term == newest.Term && n.Role == "leader" {
			newest = n
		}
	}
	for i := range nodes {
		if !nodes[i].Reachable {
			s.checkUnreachable(&nodes[i], newest)
		}
	}
	if newest != nil {
		s.checkMembers(newest)
		if newest.Role == "leader" {
			s.compareWith(newest)
		}
		hasDiverged := func(n Node) bool { return len(n.Members) > 0 && isSplitBrain(n, *newest) }
		if i := slices.IndexFunc(nodes, hasDiverged); i >= 0 {
			s.addProblem("%s and %s have different members: one of them was recovered while the other was running. "+
				"Stop the wrong one, empty its data directory, and add it again", newest.Node, nodes[i].Node)
		}
	}
	s.compareStates()
	s.Healthy = len(s.Problems) == 0
	return s
}

func (s *Status) addProblem(format string, args ...any) {
	s.Problems = append(s.Problems, fmt.Sprintf(format, args...))
}

// checkNode adds the problems that a node reports about itself.
func (s *Status) checkNode(n *Node) {
	switch {
	case len(n.Missing) > 0:
		s.addProblem("%s is waiting for %s: a new cluster starts once all its nodes are running and can reach each other. "+
			"See the log of %s", n.Node, strings.Join(n.Missing, ", "), n.Node)
	case n.DiskProblem != "":
		s.OutOfSpace = append(s.OutOfSpace, n.Node)
		s.addProblem("%s is waiting for disk space, because %s", n.Node, n.DiskProblem)
	case n.Role == "starting":
		s.addProblem("%s is starting", n.Node)
	case len(n.Members) == 0:
		s.addProblem("%s is waiting to join: quoratectl cluster replace %s if its disk was lost, "+
			"or cluster add %[2]s if it is new", n.Node, shell.Quote(n.Node))
	case n.MigrationProblem != "":
		s.addProblem("%s is not ready: %s", n.Node, n.MigrationProblem)
	case !n.Ready:
		s.addProblem("%s is not ready", n.Node)
	}
	if n.WorstHeadroom != nil && *n.WorstHeadroom < 0 {
		s.addProblem("%s saw the overshoot bound exceeded by %s tokens", n.Node, -*n.WorstHeadroom)
	}
}

// checkMembers counts the voters and computes the failure tolerance, from the node with the highest term.
func (s *Status) checkMembers(newest *Node) {
	s.Leader = newest.Leader
	leaderUnconfirmed := s.Leader != "" && newest.Role != "leader" // only followers have reported the leader
	responding := 0
	for _, m := range newest.Members {
		switch {
		case !m.Voter:
			s.addProblem("%s is catching up, and is not a voter yet", m.Node)
			continue
		case m.Answers, leaderUnconfirmed && s.follows(m):
			responding++
		case slices.Contains(s.OutOfSpace, m.Node): // already reported by checkNode
		case newest.Role == "leader" && s.follows(m) && !isBeingReplaced(m, newest):
			s.Lagging = append(s.Lagging, m.Node)
			s.addProblem("%s is running, but has not stored the leader's recent log entries: it is catching up, "+
				"or its disk or its link to %s is failing", m.Node, s.Leader)
		case newest.Role == "leader":
			s.addProblem("%s (%s) is not responding to the leader", m.Node, m.RaftAddress)
		}
		s.Voters++
	}
	s.FailureTolerance = responding - (s.Voters/2 + 1)
	switch {
	case newest.Role == "starting": // already reported by checkNode
	case s.Leader == "":
		s.addProblem("there is no leader in term %d: a majority of the voters must be running with their data. "+
			"If the data is lost for good, see quorate-coordinator recover --help", newest.Term)
	case leaderUnconfirmed && !s.LeaderUnreached(): // the leader is not among the endpoints
		s.Unreached = append(s.Unreached, s.Leader)
		s.addProblem("this machine cannot reach %s, the leader, at %s", s.Leader, newest.LeaderAddress)
	}
}

// isBeingReplaced reports whether a node with another data directory has a member's name.
func isBeingReplaced(m Member, leader *Node) bool {
	isWaiting := slices.ContainsFunc(leader.Waiting, func(w Waiting) bool { return w.Node == m.Node })
	return isWaiting || len(leader.MembersCalled(m.Node)) > 1
}

// compareStates detects nodes that belong to different clusters, or whose state hashes differ at the same index.
func (s *Status) compareStates() {
	clusters := map[string]bool{}
	hashes := map[uint64]map[string]bool{}
	for _, n := range s.Nodes {
		if !n.Reachable {
			continue
		}
		if n.Cluster != "" {
			clusters[n.Cluster] = true
		}
		if hashes[n.AppliedIndex] == nil {
			hashes[n.AppliedIndex] = map[string]bool{}
		}
		hashes[n.AppliedIndex][n.StateHash] = true
	}
	if len(clusters) > 1 {
		s.addProblem("the endpoints belong to %d clusters", len(clusters))
		return
	}
	for _, index := range slices.Sorted(maps.Keys(hashes)) {
		if len(hashes[index]) > 1 {
			s.addProblem("the nodes disagree on the state at index %d", index)
		}
	}
}

// maxLag is how many log entries a follower may be behind. A healthy one catches up within a second.
const maxLag = 1000

// compareWith adds the problems that only show in comparison with the leader: a lagging follower, and the stale
// endpoint of a removed node.
func (s *Status) compareWith(leader *Node) {
	allSeen := len(s.unseen(leader)) == 0
	for _, n := range s.Nodes {
		switch {
		case n.Reachable && n.Role == "follower" && n.AppliedIndex+maxLag < leader.AppliedIndex:
			s.addProblem("%s is %d Raft entries behind; see its log for the cause. "+
				"If it does not catch up, replace it: quoratectl cluster replace %s",
				n.Node, leader.AppliedIndex-n.AppliedIndex, shell.Quote(n.Node))
		case !n.Reachable && allSeen:
			s.addProblem("all members respond at other addresses, so %s may be the address of a node that was removed: "+
				"remove it from --endpoints", n.Endpoint)
		}
	}
}

// isSplitBrain reports whether the memberships of two nodes have diverged. Membership changes one node at a time, so a
// node that is only slightly behind differs by at most one.
func isSplitBrain(a, b Node) bool {
	missing := func(a, b Node) (n int) {
		for _, m := range a.Members {
			if len(b.MembersCalled(m.ID)) == 0 {
				n++
			}
		}
		return n
	}
	return missing(a, b)+missing(b, a) > 1
}
