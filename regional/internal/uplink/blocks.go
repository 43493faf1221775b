package uplink

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Blocks are the blocks that an agent decides by. They are safe for concurrent use.
type Blocks interface {
	// Sums returns the sum of each of the quota.BlockShards shards.
	Sums() []uint64
	// Take takes the answer to a request with these sums: how new it is, and the shards that differ, by number. They are
	// in force when it returns.
	Take(sums []uint64, config, index uint64, shards map[int]quota.BlockShard)
}

const (
	// followTimeout bounds one call, which the leader holds for some seconds. The sync loop ends a dead link sooner.
	followTimeout = 15 * time.Second
	// followPause is the time after a call that has failed, unless there is a new link before.
	followPause = 500 * time.Millisecond
)

// follower asks the leader for changes of the blocks, over the connection of the sync loop.
type follower struct {
	route    atomic.Pointer[route] // nil without a link to a leader that knows blocks
	cluster  string                // only the goroutine of the sync loop uses it
	rerouted chan struct{}         // holds one token
}

// answered says that the leader has answered on a link. The agent belongs to the first cluster that does not refuse it.
func (f *follower) answered(l *link, m *received) {
	if f.cluster == "" && m.resp.Refusal == nil {
		f.cluster = m.resp.Cluster
	}
	if was := f.route.Load(); l == nil || f.cluster == "" ||
		f.cluster != m.resp.Cluster || was != nil && was.link == l {
		return
	}
	f.route.Store(&route{link: l, cluster: f.cluster})
	select {
	case f.rerouted <- struct{}{}:
	default:
	}
}

// followBlocks keeps Config.Blocks up to date until ctx ends.
func (u *Uplink) followBlocks(ctx context.Context) {
	var logged time.Time
	for ctx.Err() == nil {
		var again <-chan time.Time
		if to := u.follower.route.Load(); to != nil {
			err := u.askForBlocks(ctx, to)
			if err == nil {
				continue
			}
			if !lostLeader(err) && time.Since(logged) >= logInterval {
				logged = time.Now()
				u.cfg.Logger.Warn("cannot fetch block updates; existing blocks remain in effect",
					"coordinator", to.link.endpoint, "err", err)
			}
			again = time.After(followPause)
		}
		select {
		case <-ctx.Done():
		case <-u.follower.rerouted:
		case <-again:
		}
	}
}

// lostLeader reports whether the sync loop meets the same error, and logs it.
func lostLeader(err error) bool {
	_, follower := quoratev1.Leader(err)
	return follower || status.Code(err) == codes.Canceled || status.Code(err) == codes.Unavailable
}

func (u *Uplink) askForBlocks(ctx context.Context, to *route) error {
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	sums := u.cfg.Blocks.Sums()
	m, err := quoratev1.NewBlockFeedClient(to.link.conn).Follow(ctx, &quoratev1.FollowRequest{
		Sender: &quoratev1.Sender{Cluster: to.cluster, Region: u.cfg.Region, Agent: u.cfg.Agent}, Sums: sums,
	})
	if err != nil {
		return err
	}
	shards := map[int]quota.BlockShard{}
	for _, s := range m.GetShards() {
		if s.GetNumber() >= quota.BlockShards {
			return fmt.Errorf("%w: there is no shard %d", protoconv.ErrMalformed, s.GetNumber())
		}
		shard := quota.BlockShard{Sum: s.GetSum()}
		for _, b := range s.GetBlocks() {
			shard.Blocks = append(shard.Blocks, quota.Block{Key: quota.Key(b.GetKey()), Until: b.GetUntilS()})
		}
		shards[int(s.GetNumber())] = shard
	}
	u.cfg.Blocks.Take(sums, m.GetConfig(), m.GetIndex(), shards)
	return nil
}
