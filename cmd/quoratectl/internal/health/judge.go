package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Judge compares the answers of the nodes and lists the problems.
func Judge(nodes []Node) Status {
	s := Status{Problems: []string{}, Nodes: nodes, Version: versionOf(nodes)}
	var newest *Node // the reachable node in the highest term
	for i := range nodes {
		n := &nodes[i]
		if !n.Reachable {
			continue
		}
		s.judgeNode(n)
		if newest == nil || n.Term > newest.Term || n.Term == newest.Term && n.Role == "leader" {
			newest = n
		}
	}
	for i := range nodes {
		if !nodes[i].Reachable {
			s.judgeSilence(&nodes[i], newest)
		}
	}
	if newest != nil {
		s.judgeMembers(newest)
		if newest.Role == "leader" {
			s.compareWith(newest)
		}
		if i := slices.IndexFunc(nodes, func(n Node) bool { return len(n.Members) > 0 && split(n, *newest) }); i >= 0 {
			s.bad("%s and %s have different members: one of them was recovered while the other was running. "+
				"Stop the wrong one, empty its data directory, and add it again", newest.Node, nodes[i].Node)
		}
	}
	s.compareStates()
	s.Healthy = len(s.Problems) == 0
	return s
}

func (s *Status) bad(format string, args ...any) {
	s.Problems = append(s.Problems, fmt.Sprintf(format, args...))
}

// judgeNode adds the problems that a node says it has.
func (s *Status) judgeNode(n *Node) {
	switch {
	case len(n.Missing) > 0:
		s.bad("%s is waiting for %s: a new cluster starts once all its nodes are running and can reach each other. "+
			"See the log of %s", n.Node, strings.Join(n.Missing, ", "), n.Node)
	case n.Role == "starting":
		s.bad("%s is starting", n.Node)
	case len(n.Members) == 0:
		s.bad("%s is waiting to join: quoratectl cluster replace %s if its disk was lost, "+
			"or cluster add %s if it is new", n.Node, n.Node, n.Node)
	case !n.Ready:
		s.bad("%s is not ready", n.Node)
	}
	if n.WorstHeadroom != nil && *n.WorstHeadroom < 0 {
		s.bad("%s saw the overshoot bound exceeded by %s tokens", n.Node, -*n.WorstHeadroom)
	}
}

// judgeMembers counts the voters as the newest node knows them.
func (s *Status) judgeMembers(newest *Node) {
	s.Leader = newest.Leader
	hearsay := s.Leader != "" && newest.Role != "leader" // only followers tell of the leader
	answer := 0
	for _, m := range newest.Members {
		switch {
		case !m.Voter:
			s.bad("%s is catching up, and is not a voter yet", m.Node)
			continue
		case m.Answers, hearsay && s.follows(m):
			answer++
		case newest.Role == "leader":
			s.bad("%s (%s) is not responding to the leader", m.Node, m.RaftAddress)
		}
		s.Voters++
	}
	s.FailureTolerance = answer - (s.Voters/2 + 1)
	switch {
	case newest.Role == "starting": // which is a problem already
	case s.Leader == "":
		s.bad("there is no leader in term %d: a majority of the voters must be running with their data. "+
			"If the data is lost for good, see quorate-coordinator recover --help", newest.Term)
	case hearsay && !s.LeaderUnreached(): // it is not among the endpoints
		s.Unreached = append(s.Unreached, s.Leader)
		s.bad("this machine cannot reach %s, the leader, at %s", s.Leader, newest.LeaderAddress)
	}
}

// compareStates finds nodes of different clusters, and nodes with different states at one index.
func (s *Status) compareStates() {
	clusters, hashes := map[string]bool{}, map[uint64]map[string]bool{}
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
		s.bad("the endpoints belong to %d clusters", len(clusters))
		return
	}
	for _, index := range slices.Sorted(maps.Keys(hashes)) {
		if len(hashes[index]) > 1 {
			s.bad("the nodes disagree on the state at index %d", index)
		}
	}
}

// behindBy is how many entries of the log a node may lack. A node that works has the last ones within a second.
const behindBy = 1000

// compareWith adds the problems that only a comparison with the leader shows: a node that cannot apply the log, and
// the address of a node that was removed.
func (s *Status) compareWith(leader *Node) {
	all := len(s.unseen(leader)) == 0
	for _, n := range s.Nodes {
		switch {
		case n.Reachable && n.Role == "follower" && n.AppliedIndex+behindBy < leader.AppliedIndex:
			s.bad("%s is %d Raft entries behind; see its log for the cause. "+
				"If it does not catch up, replace it: quoratectl cluster replace %s",
				n.Node, leader.AppliedIndex-n.AppliedIndex, n.Node)
		case !n.Reachable && all:
			s.bad("all members respond at other addresses, so %s may be the address of a node that was removed: "+
				"remove it from --endpoints", n.Endpoint)
		}
	}
}

// split reports whether two nodes belong to clusters that have parted. Members change one at a time, so a
// Node that is only behind a little lacks one at most.
func split(a, b Node) bool {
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
