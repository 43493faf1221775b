package raftnode

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Check is a proof of leadership: this node led Term at some moment after
// Started, so no other node had been elected for a later term before it.
type Check struct {
	Started time.Time
	Term    uint64
}

// verifier runs one check at a time. Calls during a check share the next one, because the running
// check has started before them.
type verifier struct {
	mu      sync.Mutex
	running bool
	next    *pendingCheck
}

// askRaft starts raft's own check, and returns a channel for its answer.
func (n *Node) askRaft() <-chan error {
	answer := make(chan error, 1)
	go func() { answer <- n.await(n.raft.VerifyLeader()) }()
	return answer
}

type pendingCheck struct {
	check Check
	err   error
	done  chan struct{}
}

// Verify proves that this node still leads, by a check that starts after the call. It returns
// ErrNotLeader if that is not possible.
func (n *Node) Verify(ctx context.Context) (Check, error) {
	v := &n.verifier
	v.mu.Lock()
	if v.next == nil {
		v.next = &pendingCheck{done: make(chan struct{})}
	}
	r := v.next
	if !v.running {
		v.running = true
		go n.runChecks() // ends when no call waits
	}
	v.mu.Unlock()
	select {
	case <-r.done:
		return r.check, r.err
	case <-ctx.Done():
		return Check{}, fmt.Errorf("verify leadership: %w: %w", ErrNotLeader, ctx.Err())
	}
}

func (n *Node) runChecks() {
	v := &n.verifier
	for {
		v.mu.Lock()
		r := v.next
		v.next = nil
		if r == nil {
			v.running = false
			v.mu.Unlock()
			return
		}
		v.mu.Unlock()
		r.check, r.err = n.check()
		close(r.done)
	}
}

// check makes raft send a heartbeat to every follower, and then waits for a quorum of answers to
// messages that were sent after the start. Raft's own check also counts older answers. After a long
// pause of this process, these may be from before the election of another leader.
func (n *Node) check() (Check, error) {
	c := Check{Started: time.Now(), Term: n.raft.CurrentTerm()}
	deadline := time.NewTimer(n.cfg.Timeouts.Apply)
	defer deadline.Stop()
	_, lost := n.Leadership()
	if !n.Leads(c.Term) {
		return Check{}, fmt.Errorf("verify leadership: %w", ErrNotLeader)
	}
	asked := n.askRaft()
	for asked != nil {
		select {
		case err := <-asked:
			if err != nil {
				return Check{}, fmt.Errorf("verify leadership: %w: %w", ErrNotLeader, err)
			}
			asked = nil
		case <-deadline.C:
			return Check{}, fmt.Errorf("verify leadership: %w: no quorum answered in time", ErrNotLeader)
		}
	}
	for {
		ok, changed := n.trans.acks.quorum(n.id, n.voters(), c.Term, c.Started)
		if !n.Leads(c.Term) {
			return Check{}, fmt.Errorf("verify leadership: %w: it was lost during the check", ErrNotLeader)
		}
		if ok {
			return c, nil
		}
		select {
		case <-changed:
		case <-lost:
			_, lost = n.Leadership()
		case <-deadline.C:
			return Check{}, fmt.Errorf("verify leadership: %w: no quorum answered in time", ErrNotLeader)
		}
	}
}
