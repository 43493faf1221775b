package raftnode

import (
	"context"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// Leadership says whether this node leads, and which term.
type Leadership struct {
	Leading bool
	Term    uint64
}

type leadership struct {
	mu      sync.Mutex
	now     Leadership
	changed chan struct{}
}

// Leadership returns the present state and a channel that is closed at the next change. The
// change can also be from one term that this node leads to another one.
func (n *Node) Leadership() (Leadership, <-chan struct{}) {
	n.leadership.mu.Lock()
	defer n.leadership.mu.Unlock()
	return n.leadership.now, n.leadership.changed
}

// watchLeadership stores each change of leadership, until ctx ends. It does nothing else, because
// raft keeps only the last change for a slow reader.
func (n *Node) watchLeadership(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case leading := <-n.raft.LeaderCh():
			now := Leadership{Leading: leading, Term: n.raft.CurrentTerm()}
			n.leadership.mu.Lock()
			n.leadership.now = now
			close(n.leadership.changed)
			n.leadership.changed = make(chan struct{})
			n.leadership.mu.Unlock()
		}
	}
}

// Leads reports whether this node believes that it leads term. Verify proves it.
func (n *Node) Leads(term uint64) bool {
	return n.raft.State() == raft.Leader && n.raft.CurrentTerm() == term
}

// Status is the state of a node as the node itself sees it.
type Status struct {
	Node string
	// Role is leader, follower, candidate or stopped.
	Role string
	// Leader is the name of the leader, "" if this node knows none.
	Leader                string
	Term, Commit, Applied uint64
	Members               []Member
	// Waiting are the nodes that ask this leader to be admitted.
	Waiting []Server
}

// Member is a member of the cluster, see memberID.
type Member struct {
	ID, Node, Address string
	Voter             bool
	// Answers is set if this node leads, and the member is healthy: it answers, and has lately stored the whole log.
	Answers bool
}

// Status returns the node's status without asking other nodes.
func (n *Node) Status() Status {
	_, leader := n.raft.LeaderWithID()
	s := Status{
		Node: n.cfg.Node, Leader: nodeOf(leader),
		Term: n.raft.CurrentTerm(), Commit: n.raft.CommitIndex(), Applied: n.raft.AppliedIndex(),
	}
	switch n.raft.State() {
	case raft.Leader:
		s.Role = "leader"
	case raft.Candidate:
		s.Role = "candidate"
	case raft.Follower:
		s.Role = "follower"
	default:
		s.Role = "stopped"
	}
	s.Members = n.members(n.servers())
	for _, c := range n.callers.all() {
		if s.Role == "leader" && !slices.ContainsFunc(s.Members, func(m Member) bool { return m.ID == string(c.id) }) {
			s.Waiting = append(s.Waiting, Server{nodeOf(c.id), c.address})
		}
	}
	return s
}

func (n *Node) members(servers []raft.Server) (out []Member) {
	term := n.raft.CurrentTerm()
	for _, s := range servers {
		_, address := splitAddress(s.Address)
		out = append(out, Member{
			ID: string(s.ID), Node: nodeOf(s.ID), Address: address, Voter: s.Suffrage == raft.Voter,
			Answers: n.isHealthy(s.ID, term),
		})
	}
	return out
}

// Voters counts the members that vote, and those of them that are healthy.
func Voters(members []Member) (voters, answer int) {
	for _, m := range members {
		if m.Voter {
			voters++
			if m.Answers {
				answer++
			}
		}
	}
	return voters, answer
}

func (n *Node) servers() []raft.Server {
	f := n.raft.GetConfiguration() // does not wait
	if f.Error() != nil {
		return nil
	}
	return f.Configuration().Servers
}

func (n *Node) voters() []raft.ServerID {
	var out []raft.ServerID
	for _, m := range n.servers() {
		if m.Suffrage == raft.Voter {
			out = append(out, m.ID)
		}
	}
	return out
}
