package rpc

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// followFor is how long an agent that has all blocks waits for a change.
	followFor = 5 * time.Second
	// followBytes is the size from which an answer takes no more shards. The agent asks for the others at once.
	followBytes = 4 << 20
	// confirmWithin is how long a change of blocks waits for the regions.
	confirmWithin = 2 * time.Second
)

// blockFeed wakes the agents that wait for a change of blocks, and the changes that wait for agents.
type blockFeed struct {
	stopped chan struct{}
	stop    func()

	mu sync.Mutex
	// changed is closed and replaced after each change, and confirmed whenever has grows.
	changed, confirmed chan struct{}
	// has is the log index as of which each agent has all blocks.
	has map[agentID]uint64
}

func newBlockFeed() *blockFeed {
	f := &blockFeed{stopped: make(chan struct{}), changed: make(chan struct{}), confirmed: make(chan struct{}), has: map[agentID]uint64{}}
	f.stop = sync.OnceFunc(func() { close(f.stopped) })
	return f
}

// next returns a channel that is closed at the next change.
func (f *blockFeed) next() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.changed
}

// announce says that the blocks may have changed.
func (f *blockFeed) announce() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.changed)
	f.changed = make(chan struct{})
}

// confirm notes that an agent has the blocks of a log index, until forget is called.
func (f *blockFeed) confirm(id agentID, index uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.has[id] = index
	close(f.confirmed)
	f.confirmed = make(chan struct{})
}

func (f *blockFeed) forget(id agentID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.has, id)
}

// sift removes the agents that have the blocks of a log index. It returns a channel that is closed when more may have them.
func (f *blockFeed) sift(agents map[agentID]quota.ClusterVersion, index uint64) <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(agents, func(id agentID, _ quota.ClusterVersion) bool { return f.has[id] >= index })
	return f.confirmed
}

// awaitBlocks waits until all connected agents have the blocks of a log index, or for confirmWithin. It returns those of the
// regions that have no agent, or one without these blocks.
func (s *Server) awaitBlocks(ctx context.Context, regions []string, index uint64) []string {
	within := confirmWithin
	if deadline, ok := ctx.Deadline(); ok { // the caller must learn that the change is made
		within = min(within, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	agents, done := s.streams.protocols(), map[string]bool{}
	maps.DeleteFunc(agents, func(id agentID, _ quota.ClusterVersion) bool { return !slices.Contains(regions, id.region) })
	for id := range agents {
		done[id.region] = true
	}
	for more := s.feed.sift(agents, index); len(agents) > 0 && ctx.Err() == nil; more = s.feed.sift(agents, index) {
		select {
		case <-more:
		case <-ctx.Done():
		}
	}
	for id := range agents {
		done[id.region] = false
	}
	return slices.DeleteFunc(regions, func(name string) bool { return done[name] })
}

type blockFeedService struct {
	quoratev1.UnimplementedBlockFeedServer
	*Server
}

// Follow implements quoratev1.BlockFeedServer.
func (s blockFeedService) Follow(ctx context.Context, req *quoratev1.FollowRequest) (*quoratev1.FollowResponse, error) {
	id := agentID{req.GetSender().GetRegion(), req.GetSender().GetAgent()}
	if err := s.isAgent(ctx, id); err != nil {
		return nil, err
	}
	if n := len(req.GetSums()); n != quota.BlockShards {
		return nil, s.toStatus(malformed("sums", "has %d elements instead of %d", n, quota.BlockShards))
	}
	defer s.feed.forget(id)
	over := time.NewTimer(followFor)
	defer over.Stop()
	for {
		changed := s.feed.next() // before the reading, so that no change falls between the two
		resp, err := s.missing(ctx, req)
		if err != nil || len(resp.GetShards()) > 0 {
			return resp, s.toStatus(err)
		}
		s.feed.confirm(id, resp.GetIndex())
		select {
		case <-changed:
		case <-over.C:
			return resp, nil
		case <-s.feed.stopped:
			return nil, s.toStatus(ErrNotLeader)
		case <-ctx.Done():
			return nil, s.toStatus(ctx.Err())
		}
	}
}

// missing returns the shards that an agent does not have.
func (s blockFeedService) missing(ctx context.Context, req *quoratev1.FollowRequest) (*quoratev1.FollowResponse, error) {
	resp := &quoratev1.FollowResponse{}
	var blocks ledger.Blocks
	var cluster string
	if err := s.node.Read(ctx, func(v View) {
		blocks, cluster, resp.Config, resp.Index = v.Ledger.Blocks(), v.Ledger.Cluster(), v.Ledger.Current().Version, v.Ledger.Index()
	}); err != nil {
		return nil, err
	}
	if theirs := req.GetSender().GetCluster(); theirs != cluster {
		return nil, fmt.Errorf("%w: this is cluster %s but the agent belongs to cluster %q; "+
			"check its coordinator addresses", ErrSender, cluster, theirs)
	}
	for i, room := 0, followBytes; i < quota.BlockShards && room > 0; i++ {
		shard, differs := blocks.Unless(i, req.GetSums()[i])
		if !differs {
			continue
		}
		m := &quoratev1.BlockShard{Number: uint32(i), Sum: shard.Sum}
		for _, b := range shard.Blocks {
			m.Blocks, room = append(m.Blocks, &quoratev1.BlockedKey{Key: []byte(b.Key), UntilS: b.Until}), room-len(b.Key)
		}
		resp.Shards = append(resp.Shards, m)
	}
	return resp, nil
}
