// Package leaderconn sends gRPC calls to whichever coordinator leads. Any node accepts a connection, and a follower
// answers with the leader's address.
package leaderconn

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/transport/dns"
	"github.com/quorate/quorate/coordinator/transport/keepalive"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxConns bounds the open connections. After a move there can be old addresses among them.
const maxConns = 16

// ErrNoLeader means that only followers have answered, or that there was no address to try.
var ErrNoLeader = errors.New("the cluster has no leader")

// Error is a failed call to a coordinator that did not say that it is a follower.
type Error struct {
	Address string
	Status  *status.Status
}

func (e *Error) Error() string { return e.Address + ": " + e.Status.Message() }

// GRPCStatus lets status.Convert find the status.
func (e *Error) GRPCStatus() *status.Status { return e.Status }

// Config says where the coordinators are, and how long to wait for one.
type Config struct {
	// Endpoints are tried after the last known leader.
	Endpoints []string
	// Locate, if set, returns the leader's address, or "". Otherwise that is the address that has answered last.
	Locate func() string
	// Timeout returns how long one coordinator may take for a request.
	Timeout func(request any) time.Duration
	// ConnectTimeout is how long a connection may take to open.
	ConnectTimeout time.Duration
	// IsFinal reports whether no other coordinator would improve on an error.
	IsFinal func(codes.Code) bool
	// Options must include the credentials.
	Options []grpc.DialOption
}

// Conn is a grpc.ClientConnInterface that follows the leader. It can send a call to several nodes, so use it only for
// idempotent ones. It is safe for concurrent use.
type Conn struct {
	cfg Config

	mu     sync.Mutex
	leader string
	conns  *simplelru.LRU[string, *grpc.ClientConn]
}

// New returns a Conn, which connects when it is first used.
func New(cfg Config) *Conn {
	closeConn := func(_ string, conn *grpc.ClientConn) { _ = conn.Close() } // fails only if already closed
	conns, _ := simplelru.NewLRU(maxConns, closeConn)                       // fails only without a size
	return &Conn{cfg: cfg, conns: conns}
}

// Invoke tries each coordinator at most once. It fails with ErrNoLeader, or with the last *Error.
func (c *Conn) Invoke(ctx context.Context, method string, req, resp any, opts ...grpc.CallOption) error {
	round := NewRound(c.cfg.Endpoints...)
	round.Redirect(c.locate())
	failure := ErrNoLeader
	for address, ok := round.Next(); ok; address, ok = round.Next() {
		err := c.attempt(ctx, address, method, req, resp, opts)
		if err == nil {
			if c.cfg.Locate == nil {
				c.setLeader(address)
			}
			return nil
		}
		if leader, follower := quoratev1.Leader(err); follower {
			round.Redirect(leader)
			continue
		}
		failure = &Error{Address: address, Status: status.Convert(err)}
		if ctx.Err() != nil || c.cfg.IsFinal(status.Code(err)) {
			break
		}
	}
	return failure
}

func (c *Conn) attempt(ctx context.Context, address, method string, req, resp any, opts []grpc.CallOption) error {
	conn, err := c.Node(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout(req))
	defer cancel()
	return conn.Invoke(ctx, method, req, resp, opts...)
}

func (c *Conn) locate() string {
	if c.cfg.Locate == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.leader
	}
	address := c.cfg.Locate()
	if address != "" {
		c.setLeader(address)
	}
	return address
}

// setLeader closes the connection to a previous leader, which cancels any calls that still wait for it.
func (c *Conn) setLeader(address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if address != c.leader {
		c.conns.Remove(c.leader)
		c.leader = address
	}
}

// Node returns the connection to one coordinator, whether or not it leads. The caller must not close it.
func (c *Conn) Node(address string) (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn, ok := c.conns.Get(address); ok {
		return conn, nil
	}
	pauses := backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}
	options := []grpc.DialOption{
		dns.System().GRPC(), keepalive.ToCoordinator(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: pauses, MinConnectTimeout: c.cfg.ConnectTimeout}),
	}
	conn, err := grpc.NewClient(address, append(options, c.cfg.Options...)...)
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "invalid address: %v", err)
	}
	c.conns.Add(address, conn)
	return conn, nil
}

// NewStream implements grpc.ClientConnInterface.
func (*Conn) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Error(codes.Unimplemented, "streams do not follow the leader")
}

// Close closes all connections.
func (c *Conn) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conns.Purge()
}
