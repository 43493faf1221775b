package raftnode

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// This file decides which members are healthy, that is, on which of them the leader can rely for its next commit.
// Heartbeats do not show that: a follower also answers them while its disk is full, or while it is minutes behind.

const (
	// maxSilence is how many heartbeat timeouts a healthy follower may leave all messages unanswered.
	maxSilence = 2
	// maxLag is by how many heartbeat timeouts a healthy follower's log may trail the leader's. It is longer than
	// maxSilence, so that a distant follower stays healthy during a burst of large entries.
	maxLag = 4

	// confirmTimeout is how long members get to store an entry before a change. It is below the default timeout of
	// quoratectl, so that a refusal reaches the operator.
	confirmTimeout = 3 * time.Second
	// confirmPoll is how often the leader checks whether they have.
	confirmPoll = 10 * time.Millisecond
)

// logEnd is the last index of the leader's log at some moment.
type logEnd struct {
	index uint64
	at    time.Time
}

// replica is what the leader of a term knows about one follower's log. The zero value is an unhealthy follower.
type replica struct {
	term uint64
	// stored is the last index that the follower has acknowledged.
	stored uint64
	// pending has the log's end at each message, oldest first, until the follower has stored that much.
	pending []logEnd
	// caughtUp is the latest moment of which the follower has the leader's whole log.
	caughtUp time.Time
}

// replicas tracks the logs of the followers. It is safe for concurrent use.
type replicas struct {
	mu   sync.Mutex
	byID map[raft.ServerID]replica
	// catchingUp is when a follower last stored entries, and still lacked others.
	catchingUp time.Time
}

// record notes the outcome of a message that is not a heartbeat. Raft also sends those while it is idle. end is from
// just before the message was sent. After a failure, the follower is unhealthy until it has caught up again.
func (r *replicas) record(id raft.ServerID, req *raft.AppendEntriesRequest, end logEnd, isStored bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.byID[id]
	if req.Term < f.term {
		return
	}
	if req.Term > f.term || !isStored {
		f = replica{term: req.Term}
	}
	if isStored {
		f.stored = req.PrevLogEntry + uint64(len(req.Entries))
		f.pending = append(f.pending, end)
	}
	for len(f.pending) > 0 && f.pending[0].index <= f.stored {
		f.caughtUp = f.pending[0].at
		f.pending = f.pending[1:]
	}
	if len(req.Entries) > 0 && len(f.pending) > 0 {
		r.catchingUp = time.Now()
	}
	r.byID[id] = f
}

// of returns what is known about a follower in a term.
func (r *replicas) of(id raft.ServerID, term uint64) replica {
	r.mu.Lock()
	defer r.mu.Unlock()
	if f := r.byID[id]; f.term == term {
		return f
	}
	return replica{}
}

// progressedWithin reports whether a follower that is behind has stored entries within the last d.
func (r *replicas) progressedWithin(d time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.catchingUp) < d
}

// isHealthy reports whether this node leads term, and a member answers it and has lately stored its whole log.
func (n *Node) isHealthy(id raft.ServerID, term uint64) bool {
	if !n.Leads(term) {
		return false
	}
	if id == n.id {
		return true
	}
	heartbeat := n.cfg.Timeouts.Heartbeat
	answers := n.trans.acks.since(id, term, time.Now().Add(-maxSilence*heartbeat))
	idlePause := 2 * n.cfg.Timeouts.Commit // the longest that an idle leader waits between two messages
	return answers && time.Since(n.replicas.of(id, term).caughtUp) < maxLag*heartbeat+idlePause
}

// confirm proves that a majority of voters is healthy now, and also the members in required. A member that has just
// died, or whose disk has just filled up, still counts as healthy. So each has to store an entry that is appended after
// the call. The error is ErrNotLeader, or ErrMember with the refusal and the members that have failed.
func (n *Node) confirm(refusal string, voters []raft.ServerID, required ...raft.ServerID) error {
	ctx, cancel := context.WithTimeout(n.stream.ctx, confirmTimeout)
	defer cancel()
	term := n.raft.CurrentTerm()
	last := n.raft.LastIndex()
	n.raft.Barrier(confirmTimeout) // appends an entry that changes nothing
	isConfirmed := func(id raft.ServerID) bool {
		return n.isHealthy(id, term) && (id == n.id || n.replicas.of(id, term).stored > last)
	}
	for {
		unconfirmed := slices.DeleteFunc(slices.Clone(required), isConfirmed)
		missing := slices.DeleteFunc(slices.Clone(voters), isConfirmed)
		healthy := len(voters) - len(missing)
		hasQuorum := healthy > len(voters)/2
		switch {
		case !n.Leads(term):
			return fmt.Errorf("check the members: %w", ErrNotLeader)
		case hasQuorum && len(unconfirmed) == 0:
			return nil
		case sleep(ctx, confirmPoll):
		case len(unconfirmed) > 0:
			return fmt.Errorf("%w: %s, because %s", ErrMember, refusal, describeUnhealthy(unconfirmed))
		default:
			return fmt.Errorf("%w: %s, because only %d of %d voters would be healthy, which is not a quorum: %s",
				ErrMember, refusal, healthy, len(voters), describeUnhealthy(missing))
		}
	}
}

func describeUnhealthy(members []raft.ServerID) string {
	names := make([]string, len(members))
	for i, id := range members {
		names[i] = nodeOf(id)
	}
	return fmt.Sprintf("%s did not store the latest log entry within %s; see `quoratectl cluster status`",
		strings.Join(names, " and "), confirmTimeout)
}
