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
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// callWithin bounds a call with its retries, which is enough for an election. attemptWithin bounds one try.
	callWithin, attemptWithin = 20 * time.Second, 8 * time.Second
	retryAfter                = 100 * time.Millisecond
	maxAnswer                 = 64 << 20
)

// Leader is a connection to whichever coordinator leads. It repeats a call until one answers, so it is only for calls that may be sent
// again. It is safe for concurrent use.
type Leader struct {
	address func() string
	creds   credentials.TransportCredentials

	mu   sync.Mutex
	at   string
	conn *grpc.ClientConn
}

// NewLeader returns a Leader. address returns the leader's gRPC address as far as this node knows, or "".
func NewLeader(address func() string, creds credentials.TransportCredentials) *Leader {
	return &Leader{address: address, creds: creds}
}

// Invoke implements grpc.ClientConnInterface.
func (l *Leader) Invoke(ctx context.Context, method string, req, resp any, opts ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, callWithin)
	defer cancel()
	for {
		err := l.try(ctx, method, req, resp, opts)
		_, follower := quoratev1.Leader(err)
		if code := status.Code(err); !follower && code != codes.Unavailable && code != codes.Canceled && code != codes.DeadlineExceeded {
			return err
		}
		select {
		case <-ctx.Done():
			return status.Errorf(codes.Unavailable, "no leader responded, "+
				"so a change may or may not have been applied; retry the call: %s", status.Convert(err).Message())
		case <-time.After(retryAfter):
		}
	}
}

func (l *Leader) try(ctx context.Context, method string, req, resp any, opts []grpc.CallOption) error {
	conn, err := l.connect()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, attemptWithin)
	defer cancel()
	return conn.Invoke(ctx, method, req, resp, opts...)
}

// connect returns the connection to the present leader. That to the last one is closed, which ends the calls that wait for it.
func (l *Leader) connect() (conn *grpc.ClientConn, err error) {
	address := l.address()
	if address == "" {
		return nil, status.Error(codes.Unavailable, "this node does not know the leader")
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if address == l.at {
		return l.conn, nil
	}
	conn, err = grpc.NewClient(address, grpc.WithTransportCredentials(l.creds), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxAnswer)),
		dns.System().GRPC(), grpc.WithNoProxy(), grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: retryAfter, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}, MinConnectTimeout: attemptWithin / 2,
		}))
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "connect to the leader at %s: %v", address, err)
	}
	l.close()
	l.at, l.conn = address, conn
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
		_ = l.conn.Close() // it fails only if it is closed
	}
	l.at, l.conn = "", nil
}
