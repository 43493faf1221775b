package uplink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/transport/keepalive"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/lease"
)

const (
	// queueLen bounds the messages that wait for the loop. The oldest push may be dropped, because
	// assignments are repeated until they are confirmed.
	queueLen = 16
	// maxCarried bounds the remote charges and results that one message takes over from others.
	maxCarried = 4096
	// maxRecvBytes bounds one answer: it may carry all rule documents.
	maxRecvBytes = 32 << 20
)

// link is one stream to one coordinator node. Its reader goroutine ends with the stream; close ends
// both.
type link struct {
	endpoint string
	now      func() lease.Clock
	conn     connection
	download *download
	stream   grpc.BidiStreamingClient[quoratev1.SyncRequest, quoratev1.SyncResponse]
	cancel   context.CancelFunc
	done     chan struct{} // closed when the reader has ended

	dryRuns *dryRuns
	writing chan struct{} // holds a token while a message is being sent

	classLists classLists
	// access is Config.Access, and sentAccess its last result that this stream has carried.
	access     func() *quoratev1.AccessReport
	sentAccess *quoratev1.AccessReport
	// unsentSettings is Config.Settings until this stream has carried it.
	unsentSettings map[string]string

	mu       sync.Mutex
	queue    []received
	overflow bool
	err      error         // why the stream ended
	wake     chan struct{} // holds one token when something changed
}

// received is an answer with the time it arrived.
type received struct {
	at   lease.Clock
	resp quota.SyncResponse
	// protocol is the newest cluster version that the coordinator knows.
	protocol quota.ClusterVersion
}

// redirect is a follower's answer: the leader is at to.
type redirect struct {
	to  string
	err error
}

func (r *redirect) Error() string { return fmt.Sprintf("leader is at %s: %v", r.to, r.err) }
func (r *redirect) Unwrap() error { return r.err }

// dial returns a new connection to endpoint. It connects when it is first used.
func (u *Uplink) dial(endpoint string) (connection, error) {
	timeout := u.cfg.Timing.Answer
	target := endpoint
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(u.cfg.Credentials),
		u.cfg.names.GRPC(),
		grpc.WithDisableRetry(),
		grpc.WithDisableServiceConfig(),
		keepalive.ToCoordinator(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: timeout}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxRecvBytes)),
	}
	if u.cfg.Dial != nil {
		options = append(options, grpc.WithContextDialer(u.cfg.Dial))
		target = "passthrough:///" + endpoint // the dialer resolves names
	}
	conn, err := grpc.NewClient(target, options...)
	if err != nil {
		return connection{}, fmt.Errorf("dial coordinator %s: %w", endpoint, err)
	}
	return connection{conn, time.Now()}, nil
}

// connect opens a stream to endpoint, within the time for an answer. The stream
// lives until close. After an error, conn is closed.
func (u *Uplink) connect(ctx context.Context, endpoint string, conn connection) (*link, error) {
	// The stream outlives ctx, because the last report needs it. But ctx and the timeout end the
	// attempt to open it.
	streamCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	expire := time.AfterFunc(u.cfg.Timing.Answer, cancel)
	detach := context.AfterFunc(ctx, cancel)
	stream, err := quoratev1.NewLeaseClient(conn).Sync(streamCtx)
	if !expire.Stop() {
		err = fmt.Errorf("no connection within %s: %w", u.cfg.Timing.Answer, context.DeadlineExceeded)
	}
	if !detach() && ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil {
		cancel()
		_ = conn.Close()
		return nil, fmt.Errorf("open sync stream to %s: %w", endpoint, u.cfg.names.Explain(endpoint, classify(err)))
	}
	l := &link{
		endpoint: endpoint, now: u.readNow, conn: conn, download: &u.download, stream: stream, cancel: cancel,
		done: make(chan struct{}), wake: make(chan struct{}, 1), access: u.cfg.Access,
		dryRuns: u.dryRuns, writing: make(chan struct{}, 1), unsentSettings: u.cfg.Settings,
	}
	go l.read()
	return l, nil
}

func (l *link) read() {
	defer close(l.done)
	for {
		m, err := l.stream.Recv()
		if run := m.GetDryRun(); run != nil {
			l.dryRuns.start(l, run)
			continue
		}
		if err == nil {
			err = l.download.complete(l.endpoint, m)
		}
		var resp quota.SyncResponse
		if err == nil {
			resp, err = protoconv.ToResponse(m)
		}
		if err == nil {
			err = checkVersion(m)
		}
		if err != nil {
			err = fmt.Errorf("receive from %s: %w", l.endpoint, classify(err))
		}
		l.enqueue(received{l.now(), resp, quota.ClusterVersion(m.GetProtocol()).OrFirst()}, err)
		if err != nil {
			return
		}
	}
}

// checkVersion refuses a leader that would misread this agent's reports. Its pushes, and its refusals of an agent that
// is too old, name only its protocol.
func checkVersion(m *quoratev1.SyncResponse) error {
	version := quota.ClusterVersion(cmp.Or(m.GetClusterVersion(), m.GetProtocol())).OrFirst()
	if version < quota.OldestVersion {
		return errors.New(quota.TooOld("the leader", version, quota.OldestVersion))
	}
	return nil
}

// enqueue keeps an answer for take, or the error that ended the stream.
func (l *link) enqueue(m received, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err != nil:
		l.err = err
	case l.joinLast(&m.resp):
	case len(l.queue) == queueLen:
		oldest := max(0, slices.IndexFunc(l.queue, func(m received) bool { return m.resp.Seq == 0 }))
		dropped := l.queue[oldest].resp
		if dropped.Remote.Len() < maxCarried { // nobody repeats these
			m.resp.Remote = dropped.Remote.Join(m.resp.Remote)
		}
		l.queue = append(slices.Delete(l.queue, oldest, oldest+1), m)
		l.overflow = true
	default:
		l.queue = append(l.queue, m)
	}
	l.signal()
}

// joinLast adds a push of remote charges to the push before it, so that a burst of them displaces no assignments. It
// reports whether it has.
func (l *link) joinLast(m *quota.SyncResponse) bool {
	hasMore := m.Seq != 0 || m.SyncNow || m.Config != nil || len(m.Assignments)+len(m.Look) > 0
	if hasMore || m.Remote.Len() == 0 || len(l.queue) == 0 {
		return false
	}
	last := &l.queue[len(l.queue)-1].resp
	if last.Seq != 0 || last.Cluster != m.Cluster || last.Remote.Len() >= maxCarried {
		return false
	}
	last.Remote = last.Remote.Join(m.Remote)
	last.Elsewhere = append(last.Elsewhere, m.Elsewhere...)
	return true
}

func (l *link) signal() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// changedAccess returns the access report once after each change, and otherwise nil.
func (l *link) changedAccess() *quoratev1.AccessReport {
	if l.access == nil {
		return nil
	}
	latest := l.access()
	if latest == l.sentAccess {
		return nil
	}
	l.sentAccess = latest
	return latest
}

// send hands one request to the transport. It may block on flow control for as
// long as the stream lives; the caller's deadline closes the link.
func (l *link) send(r quota.SyncRequest) error {
	m := protoconv.FromRequest(r)
	m.FetchesChunks = true
	m.AnswersDryRuns = true
	m.Access = l.changedAccess()
	m.Settings, l.unsentSettings = l.unsentSettings, nil
	if err := l.write(m); err != nil {
		// io.EOF means that the stream has ended; the reader knows why.
		<-l.done
		if _, _, why := l.take(); why != nil {
			return why
		}
		return fmt.Errorf("send to %s: %w", l.endpoint, err)
	}
	return nil
}

// write sends one message. The loop and the dry runs take turns, because a stream allows only one sender at a time.
func (l *link) write(m *quoratev1.SyncRequest) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	return l.stream.Send(m)
}

// take returns the oldest answer that waits, or, if there is none, why the stream has ended. lost
// says that answers were dropped before it.
func (l *link) take() (msg *received, lost bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lost, l.overflow = l.overflow, false
	if len(l.queue) == 0 {
		return nil, lost, l.err
	}
	m := l.queue[0]
	l.queue = l.queue[1:]
	if len(l.queue) > 0 || l.err != nil {
		l.signal()
	}
	return &m, lost, nil
}

// answered reports whether the answer to a sync waits.
func (l *link) answered() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.queue, func(m received) bool { return m.resp.Seq != 0 })
}

// close ends the stream and waits for the reader. The connection stays open.
func (l *link) close() {
	l.cancel()
	<-l.done
}

// classify turns the answer of a follower into a redirect, and the answer of a wrong port into a
// sentence that says so.
func classify(err error) error {
	if wrong := quoratev1.WrongPort(err); wrong != "" {
		return errors.New(wrong)
	}
	if leader, _ := quoratev1.Leader(err); leader != "" {
		return &redirect{to: leader, err: err}
	}
	return err
}

// redirected returns the address that err redirects to, empty when none.
func redirected(err error) string {
	var r *redirect
	if errors.As(err, &r) {
		return r.to
	}
	return ""
}
