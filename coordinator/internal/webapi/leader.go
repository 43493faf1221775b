package webapi

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/dns"
	"github.com/quorate/quorate/coordinator/keepalive"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// callTimeout covers all retries of a call, and is long enough for an election. attemptTimeout covers one attempt.
	callTimeout      = 20 * time.Second
	attemptTimeout   = 8 * time.Second
	retryDelay       = 100 * time.Millisecond
	maxResponseBytes = 64 << 20
)

// Leader is a gRPC connection that follows the current leader. It retries until a leader responds, so use it only for
// idempotent calls. It is safe for concurrent use.
type Leader struct {
	address func() string
	creds   credentials.TransportCredentials

	mu       sync.Mutex
	connAddr string
	conn     *grpc.ClientConn
}

// NewLeader returns a Leader. address must return the last known leader's gRPC address, or "".
func NewLeader(address func() string, creds credentials.TransportCredentials) *Leader {
	return &Leader{address: address, creds: creds}
}

// Invoke implements grpc.ClientConnInterface.
func (l *Leader) Invoke(ctx context.Context, method string, req, resp any, opts ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for {
		err := l.attempt(ctx, method, req, resp, opts)
		_, follower := quoratev1.Leader(err)
		code := status.Code(err)
		retryable := follower || code == codes.Unavailable || code == codes.Canceled || code == codes.DeadlineExceeded
		if !retryable {
			return err
		}
		select {
		case <-ctx.Done():
			return status.Errorf(codes.Unavailable, "no leader responded, "+
				"so a change may or may not have been applied; retry the call: %s", status.Convert(err).Message())
		case <-time.After(retryDelay):
		}
	}
}

func (l *Leader) attempt(ctx context.Context, method string, req, resp any, opts []grpc.CallOption) error {
	conn, err := l.connect()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	return conn.Invoke(ctx, method, req, resp, opts...)
}

// connect returns a connection to the current leader. It closes the connection to the previous leader, which cancels
// any calls pending on it.
func (l *Leader) connect() (conn *grpc.ClientConn, err error) {
	address := l.address()
	if address == "" {
		return nil, status.Error(codes.Unavailable, "this node does not know the leader")
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if address == l.connAddr {
		return l.conn, nil
	}
	conn, err = grpc.NewClient(address, grpc.WithTransportCredentials(l.creds),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxResponseBytes)), keepalive.ToCoordinator(),
		dns.System().GRPC(), grpc.WithNoProxy(), grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: retryDelay, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: attemptTimeout / 2,
		}))
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "connect to the leader at %s: %v", address, err)
	}
	l.close()
	l.connAddr = address
	l.conn = conn
	return conn, nil
}

// NewStream implements grpc.ClientConnInterface.
func (*Leader) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Error(codes.Unimplemented, "the HTTP API does not support streaming")
}

// Close closes the connection.
func (l *Leader) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.close()
}

func (l *Leader) close() {
	if l.conn != nil {
		_ = l.conn.Close() // fails only if already closed
	}
	l.connAddr = ""
	l.conn = nil
}
