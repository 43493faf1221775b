package raftnode

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// This file shortens elections, so that they end before the regions' leases do. It only changes when raft looks at its
// clock and when pre-votes arrive, and raft is safe with any timing.

// watchLeader makes a follower campaign as soon as its leader has been silent for the heartbeat timeout, until ctx
// ends. By itself raft checks at random times, and needs up to three timeouts. Until then it also refuses to vote.
func (n *Node) watchLeader(ctx context.Context) {
	timeout := n.cfg.Timeouts.Heartbeat
	for wait := timeout; sleep(ctx, wait); {
		wait = time.Until(n.raft.LastContact().Add(timeout))
		if wait > 0 {
			continue
		}
		wait = timeout
		if n.raft.State() != raft.Follower || !n.hasLeader() {
			continue
		}
		if err := n.checkContactNow(); err != nil {
			n.cfg.Logger.Warn("the election is delayed", slog.Any("error", err))
		}
	}
}

// checkContactNow makes raft check its leader's last contact. It does that whenever the heartbeat timeout is lowered.
func (n *Node) checkContactNow() error {
	shift := func(d time.Duration) error {
		return n.reload(func(c *raft.ReloadableConfig) {
			c.HeartbeatTimeout = n.cfg.Timeouts.Heartbeat + d
			c.ElectionTimeout = n.cfg.Timeouts.Election + d
		})
	}
	return errors.Join(shift(time.Nanosecond), shift(0))
}

// preVoteTries is more than the pool of a peer has connections, all of which are dead after its restart.
const preVoteTries = pooledConnections + 2

// campaigner is a transport with which the first round of an election usually succeeds. A second round costs one or two
// election timeouts.
type campaigner struct {
	transport
	ctx     context.Context //nolint:containedctx // raft's calls have none; it ends with the node
	timeout time.Duration   // of an election

	mu sync.Mutex
	// rival is the best pre-vote request that another node has sent lately, at rivalSeen.
	rival     raft.RequestPreVoteRequest
	rivalSeen time.Time
}

// RequestPreVote retries, because the voter may notice the leader's silence a moment later than this node. If a better
// candidate campaigns too, it holds the answer back, because the two would split the vote.
func (c *campaigner) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse,
) error {
	for try := 1; ; try++ {
		err := c.transport.RequestPreVote(id, target, req, resp)
		if err == nil && resp.Granted {
			break
		}
		outdated := err == nil && resp.Term > req.Term
		if outdated || try == preVoteTries || !sleep(c.ctx, c.timeout/20) {
			return err
		}
	}
	if c.isOutranked(req) {
		sleep(c.ctx, c.timeout/2)
	}
	return nil
}

// observe notes the pre-vote requests of other nodes. It is the filter of a raft.Observer, and lets nothing through.
func (c *campaigner) observe(o *raft.Observation) bool {
	if req, ok := o.Data.(raft.RequestPreVoteRequest); ok && !c.isOutranked(&req) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.rival = req
		c.rivalSeen = time.Now()
	}
	return false
}

// isOutranked reports whether a recent rival has a newer log than the candidate, or the same log and a lower id.
func (c *campaigner) isOutranked(req *raft.RequestPreVoteRequest) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.rivalSeen) > c.timeout {
		return false
	}
	return cmp.Or(
		cmp.Compare(c.rival.LastLogTerm, req.LastLogTerm),
		cmp.Compare(c.rival.LastLogIndex, req.LastLogIndex),
		bytes.Compare(req.ID, c.rival.ID),
	) > 0
}

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
