package raftnode

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

var (
	// ErrNotApplied means that a proposal has not been and will not be applied.
	ErrNotApplied = errors.New("proposal was not applied")
	// ErrUnknown means that a proposal may or may not be applied, now or later. Read the
	// state and plan again.
	ErrUnknown = errors.New("outcome of the proposal is unknown")
	// ErrNotLeader means that this node does not lead, or cannot prove that it does.
	ErrNotLeader = errors.New("this node is not the leader")
	// ErrStalled means that this node led but could not commit. The node stops.
	ErrStalled = errors.New("leader cannot commit")
)

// Propose appends an entry to the log, waits until it is applied, and returns the result of the
// FSM. After ctx or the Apply timeout it returns ErrUnknown.
func (n *Node) Propose(ctx context.Context, entry []byte) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Timeouts.Apply)
	defer cancel()
	term := n.raft.CurrentTerm()
	type outcome struct {
		result any
		err    error
	}
	done := make(chan outcome, 1)
	// The goroutine ends when raft answers, or shuts down.
	go func() {
		// Stop a leader that hears its followers but cannot write. Raft does not notice this, and
		// would elect the node again and again.
		stopWatching := n.watch(func() {
			if n.Leads(term) {
				n.fail(fmt.Errorf("%w: an entry has not been committed for %s although a quorum is reachable", ErrStalled,
					n.cfg.Timeouts.Stall))
			}
		})
		defer stopWatching()
		f := n.raft.Apply(entry, n.cfg.Timeouts.Apply)
		if err := n.await(f); err != nil {
			done <- outcome{err: err}
			return
		}
		done <- outcome{result: f.Response()}
	}()
	select {
	case o := <-done:
		return o.result, classify(o.err)
	case <-ctx.Done():
		return nil, fmt.Errorf("propose: %w: %w", ErrUnknown, ctx.Err())
	}
}

// classify turns an error of raft into ErrNotApplied or ErrUnknown.
func classify(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("propose: %w: %w", ErrNotApplied, err)
	}
	return fmt.Errorf("propose: %w: %w", ErrUnknown, err)
}

// Barrier returns when this node's FSM has applied everything that was committed before the call. A
// new leader must not serve before.
func (n *Node) Barrier(ctx context.Context) error {
	done := make(chan error, 1)
	// The goroutine ends like the one of Propose.
	go func() { done <- n.await(n.raft.Barrier(n.cfg.Timeouts.Apply)) }()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("barrier: %w: %w", ErrNotLeader, err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("barrier: %w", ctx.Err())
	}
}
