package coordinatorbench

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Rules has the limit of all keys. 12 requests a minute are 60 % of it, and a standing share is 30 %.
const Rules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: minute, requests_per_unit: 20}}
`

// share is the standing share of a region.
var share = quota.Capacity{Rate: quota.Rate{Tokens: 6 * quota.Token, Per: 60 * quota.Second}, Burst: 6 * quota.Token}

const (
	// every is the time between two requests for a key.
	every = 5 * time.Second
	// reportGap is the least time between two messages of an agent, and confirmGap the same if it has
	// applied assignments.
	reportGap, confirmGap = 100 * time.Millisecond, 10 * time.Millisecond
	// maxUsage bounds the keys of one message, as that of an agent.
	maxUsage = 10_000
)

// keysOf returns n keys of Rules. A key ends with its number.
func keysOf(n int) ([]quota.Key, error) {
	set, err := rules.Parse([]quota.Source{{Name: "bench.yaml", Text: Rules}})
	if err != nil {
		return nil, err
	}
	all := make([]quota.Key, n)
	for i := range all {
		entries := []rules.Entry{{Key: "user", Value: fmt.Sprintf("%0*d", digits, i)}}
		all[i] = set.Match("bench", entries).Key("bench", entries, 0)
	}
	return all, nil
}

const digits = 7

// MaxKeys is how many keys the benchmark can tell apart.
const MaxKeys = 10_000_000

var errSessionLost = errors.New("has lost its session")

// region is a region whose only agent is played here.
type region struct {
	keys    []quota.Key
	buckets []bucket
	// home is the first key that is busy here. After it, each third one is.
	home    atomic.Int64
	reports atomic.Int64 // keys reported
	changes atomic.Int64 // assignments applied
	grown   atomic.Int64 // how often a key has got more than its share

	renewals pauses

	start  time.Time
	stream grpc.BidiStreamingClient[quoratev1.SyncRequest, quoratev1.SyncResponse]
	in     chan *quoratev1.SyncResponse
	req    quota.SyncRequest // the next one
	turns  int               // requests so far
}

// newRegion returns the region number i.
func newRegion(name string, i int, keys []quota.Key) *region {
	r := &region{keys: keys, buckets: make([]bucket, len(keys)), start: time.Now()}
	for k := range r.buckets {
		r.buckets[k] = bucket{lease: share, level: quota.Token} // nearly empty, so the first request shows the need
	}
	r.home.Store(int64(i))
	r.req = quota.SyncRequest{Region: name, Agent: "bench", Incarnation: quota.Incarnation{ID: "store-" + name}}
	return r
}

// bucket is a region's bucket of one key.
type bucket struct {
	lease quota.Capacity
	epoch quota.Epoch
	level quota.Tokens
	at    quota.Micros
}

func (b *bucket) refill(now quota.Micros) {
	level, unspent := b.lease.Refill(b.level, now-b.at)
	b.level, b.at = level, now-unspent
}

// connect opens the region's stream to the leader. It ends with ctx.
func (r *region) connect(ctx context.Context, addr string) error {
	conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	stream, err := quoratev1.NewLeaseClient(conn).Sync(ctx)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	in := make(chan *quoratev1.SyncResponse, 64)
	r.stream, r.in = stream, in
	go func() {
		defer close(in)
		for {
			m, err := stream.Recv()
			if err != nil {
				return
			}
			select {
			case in <- m:
			case <-ctx.Done():
				return
			}
		}
	}()
	return nil
}

// run speaks for the region until ctx ends. Its keys have requests from the moment when busy is closed.
func (r *region) run(ctx context.Context, busy <-chan struct{}) error {
	var began time.Time
	for ctx.Err() == nil {
		sent := time.Now()
		select {
		case <-busy:
			if began.IsZero() {
				began = sent
			}
			r.req.Usage = r.requests(quota.MicrosOf(sent.Sub(r.start)), sent.Sub(began))
		default:
		}
		r.req.Seq++
		if err := r.stream.Send(protoconv.FromRequest(r.req)); err != nil {
			return fmt.Errorf("region %s: send: %w", r.req.Region, err)
		}
		r.reports.Add(int64(len(r.req.Usage)))
		r.req.Usage, r.req.Applied = nil, nil
		for answered := false; !answered || time.Since(sent) < reportGap && len(r.req.Applied) == 0 || time.Since(sent) < confirmGap; {
			select {
			case m, ok := <-r.in:
				if !ok {
					return fmt.Errorf("region %s: the leader has closed the stream: %w", r.req.Region, r.stream.RecvMsg(&quoratev1.SyncResponse{}))
				}
				resp, err := protoconv.ToResponse(m)
				if err == nil {
					err = r.take(quota.MicrosOf(time.Since(r.start)), resp)
				}
				if err != nil {
					return err
				}
				answered = answered || resp.Seq == r.req.Seq
			case <-time.After(confirmGap):
			}
		}
	}
	return nil
}

// requests makes the requests that are due after a time, one for each key in turn, and reports them.
func (r *region) requests(now quota.Micros, after time.Duration) (all []quota.Usage) {
	mine := len(r.keys) / 3
	due := int(after.Seconds() / every.Seconds() * float64(mine))
	for range min(due-r.turns, maxUsage) {
		i := r.turns%mine*3 + int(r.home.Load())
		r.turns++
		b := &r.buckets[i]
		b.refill(now)
		u := quota.Usage{Key: r.keys[i], Window: every, Largest: quota.Token, Burst: b.lease.Burst, Epoch: b.epoch}
		if b.level >= quota.Token {
			b.level -= quota.Token
			u.Admitted = quota.Token
		} else {
			u.Denied = quota.Token
		}
		u.Level = b.level
		all = append(all, u)
	}
	return all
}

// take handles an answer or a push.
func (r *region) take(now quota.Micros, resp quota.SyncResponse) error {
	if resp.Seq != 0 && resp.Refusal == nil {
		if r.req.Session != 0 && resp.Session != r.req.Session {
			return fmt.Errorf("region %s %w, so the results are invalid", r.req.Region, errSessionLost)
		}
		r.renewals.end(time.Now())
		r.req.Session, r.req.Stored, r.req.Cluster = resp.Session, resp.Receipt, resp.Cluster
	}
	if resp.Config != nil {
		r.req.Config = resp.Config.Version
	}
	for _, a := range resp.Assignments {
		i, err := strconv.Atoi(string(a.Key[len(a.Key)-digits:]))
		if err != nil {
			return fmt.Errorf("assignment of key %s: %w", a.Key, err)
		}
		b := &r.buckets[i]
		if a.Epoch <= b.epoch {
			continue // it comes again because its confirmation is on its way
		}
		if b.lease.Burst <= share.Burst && a.Lease.Burst > share.Burst {
			r.grown.Add(1)
		}
		b.refill(now)
		level := b.level + a.Credit
		b.lease, b.epoch, b.level = a.Lease, a.Epoch, min(level, a.Lease.Burst)
		r.req.Applied = append(r.req.Applied, quota.Applied{Key: r.keys[i], Session: a.Session, Epoch: a.Epoch, Surrendered: level - b.level})
		r.changes.Add(1)
	}
	return nil
}
