package coordinator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// agent is a small agent: it speaks Sync, applies what it is told in memory and
// confirms it with its next request. It counts from before sending, like a real
// one.
type agent struct {
	t         *testing.T
	timing    quota.Timing
	endpoints []string
	creds     credentials.TransportCredentials // nil without TLS
	// keeps makes the agent apply no assignment that makes a lease smaller. It collects them in kept.
	keeps bool
	kept  []quota.Assignment
	// protocol, if set, is that of an older release.
	protocol quota.ClusterVersion

	mu       sync.Mutex
	req      quota.SyncRequest // what the next request says
	session  quota.SessionID
	deadline time.Time
	leases   map[quota.Key]quota.Assignment
	pushed   int
	refused  *quota.Refusal

	next   int // endpoint to try
	conn   *grpc.ClientConn
	stream grpc.BidiStreamingClient[quoratev1.SyncRequest, quoratev1.SyncResponse]
	in     chan *quoratev1.SyncResponse
	cancel context.CancelFunc
}

func newAgent(t *testing.T, c *cluster, region, name string) *agent {
	a := &agent{
		t: t, timing: c.timing, endpoints: c.endpoints(), leases: map[quota.Key]quota.Assignment{},
		req: quota.SyncRequest{Region: region, Agent: name, Incarnation: quota.Incarnation{ID: "store-" + region}},
	}
	t.Cleanup(a.close)
	return a
}

func (a *agent) close() {
	if a.conn != nil {
		a.cancel()
		a.conn.Close()
		for range a.in { // the reader ends
		}
		a.conn, a.stream = nil, nil
	}
}

func (a *agent) connect(endpoint string) error {
	a.close()
	conn, err := newClient(endpoint, a.creds)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	stream, err := quoratev1.NewLeaseClient(conn).Sync(ctx)
	if err != nil {
		cancel()
		conn.Close()
		return err
	}
	in := make(chan *quoratev1.SyncResponse, 64)
	a.conn, a.stream, a.in, a.cancel = conn, stream, in, cancel
	go func() { // until the stream ends
		defer close(in)
		for {
			m, err := stream.Recv()
			if err != nil {
				return
			}
			in <- m
		}
	}()
	return nil
}

// sync sends one request to whoever leads and handles its answer. An error means
// that this attempt failed; the next goes where the hint or the list says.
func (a *agent) sync(usage ...quota.Usage) error {
	err := a.attempt(usage)
	if err == nil {
		return nil
	}
	endpoint := a.endpoints[a.next%len(a.endpoints)]
	a.next++
	for _, d := range status.Convert(err).Details() {
		if h, ok := d.(*quoratev1.LeaderHint); ok && h.GetAddress() != "" {
			endpoint = h.GetAddress()
		}
	}
	if e := a.connect(endpoint); e != nil {
		return errors.Join(err, e)
	}
	return err
}

func (a *agent) attempt(usage []quota.Usage) error {
	if a.stream == nil {
		return errors.New("not connected")
	}
	a.mu.Lock()
	a.req.Seq++
	req := a.req
	req.Session, req.Usage = a.session, usage
	a.mu.Unlock()
	sent := time.Now()
	m := protoconv.FromRequest(req)
	if a.protocol != 0 {
		m.Protocol = uint32(a.protocol)
	}
	if err := a.stream.Send(m); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	timeout := time.NewTimer(a.timing.Answer)
	defer timeout.Stop()
	for {
		select {
		case m, ok := <-a.in:
			if !ok {
				return a.stream.RecvMsg(new(quoratev1.SyncResponse)) // the status
			}
			resp, err := protoconv.ToResponse(m)
			if err != nil {
				return err
			}
			if a.handle(resp, req, sent) {
				return nil
			}
		case <-timeout.C:
			a.cancel() // a late answer must not come
			return status.Error(codes.DeadlineExceeded, "no answer")
		}
	}
}

// handle does what a response allows and reports whether it answers req.
func (a *agent) handle(resp quota.SyncResponse, req quota.SyncRequest, sent time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if resp.Seq == req.Seq {
		a.refused = resp.Refusal
		if resp.Refusal == nil && !req.Leaving {
			if a.session != resp.Session {
				a.leases = map[quota.Key]quota.Assignment{}
				a.req.Applied = nil
			}
			a.session, a.deadline, a.req.Cluster = resp.Session, sent.Add(a.timing.Usable()), resp.Cluster
			a.req.Stored = resp.Receipt
			a.req.Applied = nil
		}
		if resp.Config != nil {
			a.req.Config = resp.Config.Version
		}
	} else if resp.Seq == 0 {
		a.pushed++
	}
	for _, as := range resp.Assignments {
		old := a.leases[as.Key]
		if as.Session != a.session || as.Epoch < old.Epoch || !time.Now().Before(a.deadline) {
			continue
		}
		if a.keeps && as.Lease.Burst < old.Lease.Burst {
			a.kept = append(a.kept, as)
			continue
		}
		a.leases[as.Key] = as
		a.req.Applied = append(a.req.Applied, quota.Applied{Key: as.Key, Session: as.Session, Epoch: as.Epoch})
	}
	return resp.Seq == req.Seq
}

// must syncs until an attempt is answered without a refusal.
func (a *agent) must(usage ...quota.Usage) {
	a.t.Helper()
	eventually(a.t, "agent "+a.req.Agent+" is answered", func() bool { return a.answered(usage...) })
}

func (a *agent) answered(usage ...quota.Usage) bool {
	return a.sync(usage...) == nil && a.refused == nil
}

// drop gives the session up, as an agent does whose clocks disagree: what it held
// is gone before it says so. The others give back what they have of its share.
func (a *agent) drop(others ...*agent) {
	a.t.Helper()
	a.mu.Lock()
	a.leases, a.deadline, a.req.Drop = map[quota.Key]quota.Assignment{}, time.Time{}, true
	a.mu.Unlock()
	eventually(a.t, "region "+a.req.Region+" has another session", func() bool {
		for _, o := range others {
			o.must()
		}
		return a.answered()
	})
	a.mu.Lock()
	a.req.Drop = false
	a.mu.Unlock()
}

// usable returns the burst that the region may spend of a key right now by its
// lease.
func (a *agent) usable(k quota.Key) quota.Tokens {
	a.mu.Lock()
	defer a.mu.Unlock()
	l, ok := a.leases[k]
	if !ok || l.Release || !time.Now().Before(a.deadline) {
		return 0
	}
	return l.Lease.Burst
}

// hungry is the report of a region that wants more of a key than it has.
func hungry(k quota.Key, a *agent) quota.Usage {
	a.mu.Lock()
	defer a.mu.Unlock()
	l := a.leases[k]
	return quota.Usage{
		Key: k, Window: 100 * time.Millisecond, Admitted: 10 * quota.Token, Denied: 200 * quota.Token, Largest: quota.Token,
		Level: 0, Burst: max(l.Lease.Burst, quota.Token), Epoch: l.Epoch,
	}
}

// feed syncs until the region holds a lease of a key.
func (a *agent) feed(k quota.Key) {
	a.t.Helper()
	eventually(a.t, fmt.Sprintf("region %s holds a lease of %s", a.req.Region, k), func() bool {
		a.must(hungry(k, a))
		return a.usable(k) > 0
	})
}

// divide lets both regions ask for all of a key of 100 tokens until each has its part.
func divide(k quota.Key, eu, us *agent) {
	eu.t.Helper()
	eventually(eu.t, "the whole limit is divided", func() bool {
		eu.must(hungry(k, eu))
		us.must(hungry(k, us))
		return min(eu.usable(k), us.usable(k)) >= 40*quota.Token
	})
}
