package raftnode

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// compareFor is how long a leader that has found a successor waits for a better one.
const compareFor = time.Second

// StepDown lets another node lead. If that fails, this node goes on leading.
func (n *Node) StepDown() error {
	switch {
	case n.raft.State() != raft.Leader:
		return fmt.Errorf("step down: %w", ErrNotLeader)
	case len(n.voters()) < 2:
		return fmt.Errorf("%w: there is no other voter that could lead", ErrMember)
	}
	next, ok := n.successor(askTimeout, compareFor)
	if !ok {
		return fmt.Errorf("%w: no other voter is reachable and caught up, so node %s remains the leader; "+
			"see `quoratectl cluster status`", ErrMember, n.cfg.Node)
	}
	return n.stepDownTo(next.Server)
}

// StepDownTo is StepDown with a chosen successor, which must be a healthy voter. It does nothing if that is this node.
func (n *Node) StepDownTo(node string) error {
	if n.raft.State() != raft.Leader {
		return fmt.Errorf("step down: %w", ErrNotLeader)
	}
	if node == n.cfg.Node {
		return nil
	}
	// While a node is being replaced, its lost data directory is a member too. Raft lists the newer member later.
	for _, s := range slices.Backward(n.servers()) {
		if nodeOf(s.ID) != node {
			continue
		}
		if s.Suffrage != raft.Voter {
			return fmt.Errorf("%w: node %s is catching up, and is not a voter yet; try again later", ErrMember, node)
		}
		return n.stepDownTo(s)
	}
	return fmt.Errorf("%w: there is no member %s; see `quoratectl cluster status`", ErrMember, node)
}

// Yield is StepDown if a follower has a Config.Priority above 0, and returns that node. Otherwise it does
// nothing, and returns "".
func (n *Node) Yield() (string, error) {
	next, ok := n.successor(askTimeout, compareFor)
	if !ok || next.priority <= 0 {
		return "", nil
	}
	return nodeOf(next.ID), n.stepDownTo(next.Server)
}

func (n *Node) stepDownTo(next raft.Server) error {
	if err := n.confirm(n.cfg.Node+" remains the leader", n.voters(), next.ID); err != nil {
		return err
	}
	// Raft gives up after one election timeout for the log, and another one for the election.
	err := n.transfer(next, 2*n.cfg.Timeouts.Election+n.cfg.Timeouts.Transfer)
	if err != nil && n.raft.State() == raft.Leader {
		return fmt.Errorf("%w: node %s did not take over, so node %s remains the leader; try again: %w", ErrMember,
			nodeOf(next.ID), n.cfg.Node, err)
	}
	return nil
}

// HandOver transfers the leadership to another node, if this one leads and there is another voter. It is StepDown for a
// shutdown, which has less time, and goes ahead whatever the health of the others.
func (n *Node) HandOver() {
	if n.raft.State() != raft.Leader || len(n.voters()) < 2 {
		return
	}
	end := time.Now().Add(n.cfg.Timeouts.Transfer)
	err := errors.New("no other voter is reachable and caught up")
	if next, ok := n.successor(min(askTimeout, n.cfg.Timeouts.Transfer/2), 0); ok {
		err = n.transfer(next.Server, time.Until(end))
	}
	if err != nil {
		n.cfg.Logger.Warn("leadership transfer failed; the other nodes will hold an election", slog.Any("error", err))
	}
}

func (n *Node) transfer(to raft.Server, patience time.Duration) error {
	return within(patience, func() error { return n.await(n.raft.LeadershipTransferToServer(to.ID, to.Address)) })
}

// candidate is a voter that could lead, with its Config.Priority.
type candidate struct {
	raft.Server
	priority int
}

// successor returns the first voter that answers now and has all that is committed, unless one with a higher priority
// follows within compare. Raft by itself takes the one with the longest log, even if it is silent, and refuses all
// writes while it waits for it.
func (n *Node) successor(patience, compare time.Duration) (best candidate, ok bool) {
	others := slices.DeleteFunc(slices.Clone(n.servers()), func(s raft.Server) bool { return s.ID == n.id || s.Suffrage != raft.Voter })
	committed := n.raft.CommitIndex()
	fit := make(chan *candidate, len(others)) // nil for one that is not
	for _, s := range others {
		go func() { // ends with its question
			_, address := splitAddress(s.Address)
			h, err := n.stream.ask(address, purposeAsk, patience)
			if err != nil || memberID(h.Node, h.Directory) != s.ID || h.LastIndex < committed {
				fit <- nil
				return
			}
			fit <- &candidate{s, h.Priority}
		}()
	}
	var enough <-chan time.Time
	for range others {
		select {
		case <-enough:
			return best, true
		case c := <-fit:
			switch {
			case c == nil:
			case compare == 0:
				return *c, true
			case !ok:
				best, ok = *c, true
				enough = time.After(compare)
			case c.priority > best.priority:
				best = *c
			}
		}
	}
	return best, ok
}
