package agentapi

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// longPollTimeout is how long an up-to-date agent's Follow call waits for a change.
	longPollTimeout = 5 * time.Second
	// maxFollowBytes is a soft limit on a response. The agent immediately requests any remaining shards.
	maxFollowBytes = 4 << 20
	// confirmTimeout is how long a change to the blocks waits for the regions to confirm it.
	confirmTimeout = 2 * time.Second
)

// BlockFeed notifies long-polling agents when the blocks change, and notifies editors when agents confirm a change.
type BlockFeed struct {
	streams *Streams
	stopped chan struct{}
	stop    func()

	mu sync.Mutex
	// changed is closed and replaced after each change, and confirmed after each confirmation.
	changed, confirmed chan struct{}
	// confirmedIndex is the Raft log index as of which each agent has all blocks.
	confirmedIndex map[AgentID]uint64
}

func newBlockFeed(streams *Streams) *BlockFeed {
	f := &BlockFeed{
		stopped: make(chan struct{}), changed: make(chan struct{}), confirmed: make(chan struct{}),
		confirmedIndex: map[AgentID]uint64{}, streams: streams,
	}
	f.stop = sync.OnceFunc(func() { close(f.stopped) })
	return f
}

// next returns a channel that is closed at the next change.
func (f *BlockFeed) next() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.changed
}

// Announce signals that the blocks may have changed.
func (f *BlockFeed) Announce() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.changed)
	f.changed = make(chan struct{})
}

// confirm records that an agent has the blocks as of index. The record lasts until forget is called.
func (f *BlockFeed) confirm(id AgentID, index uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.confirmedIndex[id] = index
	close(f.confirmed)
	f.confirmed = make(chan struct{})
}

func (f *BlockFeed) forget(id AgentID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.confirmedIndex, id)
}

// dropConfirmed deletes from agents those that have confirmed index. It returns a channel that is closed at the next
// confirmation.
func (f *BlockFeed) dropConfirmed(agents map[AgentID]quota.ClusterVersion, index uint64) <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(agents, func(id AgentID, _ quota.ClusterVersion) bool { return f.confirmedIndex[id] >= index })
	return f.confirmed
}

// Await waits up to confirmTimeout for all connected agents to confirm index. It returns the pending regions:
// those with no agent, or with one that has not confirmed.
func (f *BlockFeed) Await(ctx context.Context, regions []string, index uint64) []string {
	timeout := confirmTimeout
	if deadline, ok := ctx.Deadline(); ok { // leave time to tell the caller that the change was committed
		timeout = min(timeout, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	agents := f.streams.Protocols()
	done := map[string]bool{}
	maps.DeleteFunc(agents, func(id AgentID, _ quota.ClusterVersion) bool { return !slices.Contains(regions, id.Region) })
	for id := range agents {
		done[id.Region] = true
	}
	for {
		more := f.dropConfirmed(agents, index)
		if len(agents) == 0 || ctx.Err() != nil {
			break
		}
		select {
		case <-more:
		case <-ctx.Done():
		}
	}
	for id := range agents {
		done[id.Region] = false
	}
	return slices.DeleteFunc(regions, func(name string) bool { return done[name] })
}

type blockFeedService struct {
	quoratev1.UnimplementedBlockFeedServer
	node    rpc.Node
	callers rpc.Callers
	feed    *BlockFeed
}

// Follow implements quoratev1.BlockFeedServer.
func (s blockFeedService) Follow(ctx context.Context, req *quoratev1.FollowRequest) (*quoratev1.FollowResponse, error) {
	id := AgentID{req.GetSender().GetRegion(), req.GetSender().GetAgent()}
	if err := s.callers.CheckAgent(ctx, id.Region, id.Agent); err != nil {
		return nil, err
	}
	if n := len(req.GetSums()); n != quota.BlockShards {
		return nil, rpc.ToStatus(s.node, malformed("sums", "has %d elements instead of %d", n, quota.BlockShards))
	}
	defer s.feed.forget(id)
	timer := time.NewTimer(longPollTimeout)
	defer timer.Stop()
	for {
		changed := s.feed.next() // subscribe before reading, so that no change is missed
		resp, err := s.missingShards(ctx, req)
		if err != nil || len(resp.GetShards()) > 0 {
			return resp, rpc.ToStatus(s.node, err)
		}
		s.feed.confirm(id, resp.GetIndex())
		select {
		case <-changed:
		case <-timer.C:
			return resp, nil
		case <-s.feed.stopped:
			return nil, rpc.ToStatus(s.node, rpc.ErrNotLeader)
		case <-ctx.Done():
			return nil, rpc.ToStatus(s.node, ctx.Err())
		}
	}
}

// missingShards returns the shards that an agent does not have.
func (s blockFeedService) missingShards(
	ctx context.Context, req *quoratev1.FollowRequest,
) (*quoratev1.FollowResponse, error) {
	resp := &quoratev1.FollowResponse{}
	var blocks ledger.Blocks
	var cluster string
	err := s.node.Read(ctx, func(v rpc.View) {
		blocks = v.Ledger.Blocks()
		cluster = v.Ledger.Cluster()
		resp.Config = v.Ledger.Current().Version
		resp.Index = v.Ledger.Index()
	})
	if err != nil {
		return nil, err
	}
	if agentCluster := req.GetSender().GetCluster(); agentCluster != cluster {
		return nil, fmt.Errorf("%w: this is cluster %s but the agent belongs to cluster %q; "+
			"check its coordinator addresses", rpc.ErrSender, cluster, agentCluster)
	}
	remaining := maxFollowBytes
	for i := 0; i < quota.BlockShards && remaining > 0; i++ {
		shard, differs := blocks.Unless(i, req.GetSums()[i])
		if !differs {
			continue
		}
		m := &quoratev1.BlockShard{Number: uint32(i), Sum: shard.Sum}
		for _, b := range shard.Blocks {
			m.Blocks = append(m.Blocks, &quoratev1.BlockedKey{Key: []byte(b.Key), UntilS: b.Until})
			remaining = remaining - len(b.Key)
		}
		resp.Shards = append(resp.Shards, m)
	}
	return resp, nil
}
