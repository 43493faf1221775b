package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/agentbench"
	"github.com/quorate/quorate/sim/live"
)

const usualPlan plan = "plan"

// cluster is real coordinators with one budget, whose three regions are played here.
type cluster struct {
	ctx       context.Context
	leader    *live.Coordinator
	conn      *grpc.ClientConn
	regions   []*region
	customers int
	// err is the first error. After it, no figure is valid.
	err error
}

type region struct {
	sender *quoratev1.Sender
	// lastBatch has the id of each line's last booked batch. isReset says that the line has no hints.
	lastBatch [budget.Shards]uint64
	isReset   [budget.Shards]bool
}

func newCluster(ctx context.Context, customers int) *cluster {
	c := &cluster{ctx: ctx, customers: customers}
	for _, name := range []string{"ap", "eu", "us"} {
		c.regions = append(c.regions, &region{sender: &quoratev1.Sender{Region: name, Agent: "a", Incarnation: name}})
	}
	return c
}

// withCluster starts a cluster, calls use, and ends the cluster.
func withCluster(ctx context.Context, o options, use func(*cluster)) (err error) {
	c := newCluster(ctx, o.customers)
	spec := live.Options{Coordinators: o.nodes, Rules: usualPlan.document()}
	for _, r := range c.regions {
		spec.Regions = append(spec.Regions, live.RegionSpec{Name: r.sender.GetRegion(), Store: live.StoreNone})
	}
	world, err := live.Start(ctx, spec)
	if err != nil {
		return err
	}
	defer func() {
		for _, node := range world.Coordinators() {
			node.Kill() // one that is writing a large snapshot cannot stop in time
		}
		err = errors.Join(err, world.Close())
	}()
	if c.leader, err = world.AwaitLeader(ctx); err != nil {
		return err
	}
	return c.withRegions(c.leader.GRPCAddr(), use)
}

// withRegions connects the regions to the leader, and calls use once they have their hints and allowances.
func (c *cluster) withRegions(leaderAddr string, use func(*cluster)) (err error) {
	c.conn, err = grpc.NewClient(leaderAddr, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
	if err != nil {
		return err
	}
	defer c.conn.Close()
	for _, r := range c.regions {
		go c.poll(r)
	}
	c.settle()
	use(c)
	return c.err
}

func (c *cluster) fail(err error) { c.err = cmp.Or(c.err, err) }

// poll keeps a region from counting as unreachable, until the connection is closed.
func (c *cluster) poll(r *region) {
	for {
		if _, err := quoratev1.NewBudgetClient(c.conn).Due(c.ctx, &quoratev1.DueRequest{Sender: r.sender}); err != nil {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// round books a batch of each line, with one token for each key. It reports whether the leader has or had more to send.
func (c *cluster) round(r *region, keys []quota.Key) (hasNews bool) {
	req := &quoratev1.BookRequest{Sender: r.sender}
	for i, id := range r.lastBatch {
		req.Batches = append(req.Batches, &quoratev1.Batch{Shard: uint32(i), Id: id + 1, Prev: id, First: r.isReset[i]})
	}
	now := time.Now().UnixMicro()
	for _, k := range keys {
		b := req.Batches[budget.ShardOf(k)]
		entry := &quoratev1.Spent{Key: []byte(k), NetMicrotokens: int64(quota.Token), MadeUs: now, LatestUs: now}
		b.Entries = append(b.Entries, entry)
	}
	isAnswered := func(b *quoratev1.Batch) bool { return b.GetPrev() != r.lastBatch[b.GetShard()] }
	for len(req.Batches) > 0 && c.err == nil {
		req.WallUs = time.Now().UnixMicro()
		resp, err := quoratev1.NewBudgetClient(c.conn).Book(c.ctx, req)
		c.fail(err)
		for _, a := range resp.GetAnswers() {
			r.lastBatch[a.Shard] = a.Last
			r.isReset[a.Shard] = a.Last != a.To || a.GetReplaces()
			hasNews = hasNews || a.Last != a.To || len(a.Hints)+len(a.Defaults)+len(a.Exceptions) > 0
		}
		hasNews = hasNews || resp.GetAgain() != 0
		req.Batches = slices.DeleteFunc(req.Batches, isAnswered)
	}
	return hasNews
}

// settle runs rounds until all regions have their hints and allowances.
func (c *cluster) settle() {
	for hasNews := true; hasNews; {
		hasNews = false
		for _, r := range c.regions {
			hasNews = c.round(r, nil) || hasNews
		}
	}
}

// cpuMicros returns the leader's CPU time during some work, for each customer.
func (c *cluster) cpuMicros(work func()) float64 {
	before, err := agentbench.CPUTime(c.leader.PID())
	c.fail(err)
	work()
	after, err := agentbench.CPUTime(c.leader.PID())
	c.fail(err)
	return float64((after - before).Microseconds()) / float64(c.customers)
}

func (c *cluster) heap() float64 {
	bytes, err := liveHeap(c.ctx, c.leader.AdminAddr())
	c.fail(err)
	return bytes
}
