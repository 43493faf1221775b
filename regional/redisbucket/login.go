package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// A managed service can take seconds to verify a login, and then answer each command at once. go-redis logs in within
// the call that needs the connection, and drops the connection when that call runs out of time, so it would never get
// one. But it dials in the background, and puts a connection into its pool even if the caller has left. So the login is
// made a part of the dial:
//
//	dial:   connect ─ log in, for up to 3 s ──────────────▶ pool
//	call:   wait ──────── Config.Timeout ─▶ errSlowLogin

// loginTimeout bounds a login, unless Config.Timeout is longer.
const loginTimeout = 3 * time.Second

var (
	errSlowLogin = fmt.Errorf("the login is still under way: %w", context.DeadlineExceeded)
	// errLoggedIn keeps the client that has made a login from sending anything else.
	errLoggedIn = errors.New("logged in")
)

// logins is what the clients of a store share.
type logins struct {
	// closed ends those that are under way, when the store is closed.
	closed context.Context //nolint:containedctx // go-redis gives a dial no context that lasts
	close  context.CancelFunc
	// areSlow says that the last one that has succeeded took longer than a call waits.
	areSlow atomic.Bool
}

// login logs in the connections of one client, and is a redis.Hook of that client.
type login struct {
	// options are the client's, as they were before it lost its credentials.
	options redis.Options
	store   *logins

	mu sync.Mutex
	// patience ends when a login has taken as long as a read may, and is then replaced. Calls stop waiting for a
	// connection at that moment.
	patience    context.Context //nolint:containedctx // shared, so that a call needs no timer of its own
	endPatience context.CancelCauseFunc
}

// newClient is redis.NewClient with logins in the background.
func (s *Store) newClient(o *redis.Options) *redis.Client {
	l := s.takeOverLogin(o)
	c := redis.NewClient(o)
	c.AddHook(l)
	addMaxClientsHook(c)
	return c
}

// takeOverLogin moves the login into the dialer of a client that has not dialed yet. The client needs the hook that is
// returned.
func (s *Store) takeOverLogin(o *redis.Options) *login {
	l := &login{options: *o, store: &s.logins}
	l.renewPatience()
	o.Dialer = l.dial
	o.CredentialsProvider = nil
	return l
}

// dial returns a connection that is logged in.
func (l *login) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := l.options.Dialer(ctx, network, address)
	if err != nil {
		return nil, err
	}
	slow := time.AfterFunc(l.options.ReadTimeout, l.renewPatience)
	defer slow.Stop()
	stop := context.AfterFunc(l.store.closed, func() { _ = conn.Close() })
	defer stop()
	if err := l.logIn(conn); err != nil {
		_ = conn.Close() // the login's error is the one that matters
		return nil, err
	}
	l.store.areSlow.Store(!slow.Stop())
	return conn, nil
}

// logIn lets a client of its own greet the server, so that go-redis chooses between HELLO and AUTH as it always does.
func (l *login) logIn(conn net.Conn) error {
	limit := max(loginTimeout, l.options.ReadTimeout)
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	c := redis.NewClient(&redis.Options{
		Dialer:              func(context.Context, string, string) (net.Conn, error) { return borrowedConn{conn}, nil },
		CredentialsProvider: l.options.CredentialsProvider, Protocol: l.options.Protocol, DisableIdentity: true,
		MaintNotificationsConfig: noMaintNotifications(), MaxRetries: -1, PoolSize: 1, PipelinePoolSize: -1,
		ReadTimeout: limit, WriteTimeout: limit, ContextTimeoutEnabled: true,
		OnConnect: func(context.Context, *redis.Conn) error { return errLoggedIn },
	})
	defer c.Close()
	addMaxClientsHook(c)
	err := c.Ping(ctx).Err() // it is never sent
	var network net.Error
	switch {
	case errors.Is(err, errLoggedIn):
		return nil
	case errors.As(err, &network) && network.Timeout():
		return &net.OpError{Op: "dial", Net: "redis", Addr: conn.RemoteAddr(), Err: loginTimedOut(limit)}
	}
	return err
}

// loginTimedOut is the error of a login without an answer.
func loginTimedOut(limit time.Duration) error {
	return fmt.Errorf("the login got no answer within %s: %w", limit, context.DeadlineExceeded)
}

// keepPipelineOpen makes sure that a flush finds a connection, if it could not wait for a new one. go-redis has a
// separate pool for pipelines, which nothing else would use before the first request, or during a pause.
func (s *Store) keepPipelineOpen(ctx context.Context) error {
	if !s.logins.areSlow.Load() {
		return nil
	}
	return s.guard(ctx, "identify", func(c *redis.Client) error {
		read := redis.NewSliceCmd(ctx, "hmget", s.names().state, "inc")
		_, err := c.Pipelined(ctx, func(p redis.Pipeliner) error { return p.Process(ctx, read) })
		return err
	})
}

// borrowedConn is a connection that outlives the client which uses it.
type borrowedConn struct{ net.Conn }

func (borrowedConn) Close() error { return nil }

// renewPatience ends the waits of all calls for a connection.
func (l *login) renewPatience() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.endPatience != nil {
		l.endPatience(errSlowLogin)
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	l.patience = patientContext{ctx}
	l.endPatience = cancel
}

// limitWait returns a context for a call, which also ends if a login is slow. That ends only a wait for a connection,
// because reads and writes go by the deadline alone. Call release afterwards.
func (l *login) limitWait(ctx context.Context) (limited context.Context, release func()) {
	l.mu.Lock()
	patience := l.patience
	l.mu.Unlock()
	if ctx == context.Background() { // a flush of takes, which should allocate nothing
		return patience, func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(patience, func() { cancel(errSlowLogin) })
	return patientContext{ctx}, func() {
		stop()
		cancel(nil)
	}
}

// patientContext reports a slow login as a timeout, where it would otherwise look like a caller who has given up.
type patientContext struct{ context.Context } //nolint:containedctx // it is a context

func (c patientContext) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), errSlowLogin) {
		return errSlowLogin
	}
	return err
}

// ProcessHook implements redis.Hook. It leaves out go-redis's own greeting, which dial has made already.
func (l *login) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if len(cmd.Args()) == 2 && cmd.Name() == "hello" {
			return nil
		}
		ctx, release := l.limitWait(ctx)
		defer release()
		return next(ctx, cmd)
	}
}

// ProcessPipelineHook implements redis.Hook.
func (l *login) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		ctx, release := l.limitWait(ctx)
		defer release()
		return next(ctx, cmds)
	}
}

// DialHook implements redis.Hook.
func (*login) DialHook(next redis.DialHook) redis.DialHook { return next }
