package webapi

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/transport/leaderconn"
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
type Leader struct{ *leaderconn.Conn }

// NewLeader returns a Leader. address must return the last known leader's gRPC address, or "".
func NewLeader(address func() string, creds credentials.TransportCredentials) *Leader {
	return &Leader{leaderconn.New(leaderconn.Config{
		Locate: address, IsFinal: isFinal,
		Timeout: func(any) time.Duration { return attemptTimeout }, ConnectTimeout: attemptTimeout / 2,
		Options: []grpc.DialOption{
			grpc.WithTransportCredentials(creds), grpc.WithNoProxy(),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxResponseBytes)),
		},
	})}
}

func isFinal(code codes.Code) bool {
	return code != codes.Unavailable && code != codes.Canceled && code != codes.DeadlineExceeded
}

// Invoke implements grpc.ClientConnInterface.
func (l *Leader) Invoke(ctx context.Context, method string, req, resp any, opts ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for {
		err := l.Conn.Invoke(ctx, method, req, resp, opts...)
		cause := status.Convert(err)
		if !errors.Is(err, leaderconn.ErrNoLeader) && isFinal(cause.Code()) {
			return cause.Err()
		}
		select {
		case <-ctx.Done():
			return status.Errorf(codes.Unavailable, "no leader responded, "+
				"so a change may or may not have been applied; retry the call: %s", cause.Message())
		case <-time.After(retryDelay):
		}
	}
}
