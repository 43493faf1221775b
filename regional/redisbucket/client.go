package redisbucket

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// go-redis logs each failed attempt to stderr, through one logger for the whole process. It also
// returns the same errors, and the agent logs these itself.
func init() { logging.Disable() }

// dial returns a client that has no connection yet. It never sends a command again. The commands
// forbid it, too (script_call.go), because the client's options do not cover every case.
func (s *Store) dial() *redis.Client {
	at := s.address
	// RESP2 without identity, because both would cost a round trip for each connection.
	o := &redis.Options{
		Network: at.network, Addr: at.hosts[0], DB: at.db, Username: at.username, Password: at.password, Dialer: s.dialer(),
		Protocol: 2, DisableIdentity: true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
		MaxRetries:               -1, DialerRetries: 1, DialTimeout: s.cfg.DialTimeout,
		ReadTimeout: s.cfg.Timeout, WriteTimeout: s.cfg.Timeout, PoolTimeout: s.cfg.Timeout,
		ContextTimeoutEnabled: true, PoolSize: s.cfg.PoolSize, OnConnect: s.connected,
	}
	if at.kind != sentinel {
		return redis.NewClient(o)
	}
	c := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: at.primary, SentinelAddrs: at.hosts, SentinelUsername: s.cfg.SentinelUsername, SentinelPassword: s.cfg.SentinelPassword,
		DB: o.DB, Username: o.Username, Password: o.Password, Dialer: s.dialer(),
		Protocol: o.Protocol, DisableIdentity: true, MaxRetries: o.MaxRetries, DialerRetries: o.DialerRetries, DialTimeout: o.DialTimeout,
		ReadTimeout: o.ReadTimeout, WriteTimeout: o.WriteTimeout, PoolTimeout: o.PoolTimeout,
		ContextTimeoutEnabled: true, PoolSize: o.PoolSize,
		// Pipelines share the connections of all other calls.
		PipelinePoolSize: -1,
	})
	// If OnConnect is set here, it does not run on the connections to the sentinels.
	c.Options().OnConnect = s.connected
	return c
}

// dialer returns what opens connections, nil for go-redis's own, which has no TLS here. If the TLS
// configuration has no server name, the name is the host of the address.
func (s *Store) dialer() func(ctx context.Context, network, address string) (net.Conn, error) {
	if !s.address.tls {
		return nil
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		d := tls.Dialer{NetDialer: &net.Dialer{Timeout: s.cfg.DialTimeout}, Config: &tls.Config{MinVersion: tls.VersionTLS12}}
		if s.cfg.TLS != nil {
			d.Config = s.cfg.TLS()
		}
		return d.DialContext(ctx, network, address)
	}
}

// connected identifies the server behind a new connection.
func (s *Store) connected(ctx context.Context, cn *redis.Conn) error {
	return s.identify(ctx, cn, true)
}

// demoted reports whether err says that the server behind a connection is not a usable primary.
func demoted(err error) bool {
	return errors.Is(err, errNotUsable) || redis.HasErrorPrefix(err, "READONLY")
}

// unreachable reports whether err says that there was no connection to send on.
func unreachable(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

// replaceClient replaces a client by a new one, in two cases:
//
// One of its connections leads to a server that was demoted. After a fail-over behind one address
// the other connections lead there, too, and each of them would cost a failed call.
//
// The server cannot be reached and calls fail fast. go-redis then dials only once a second, and asks
// only the sentinel that it knows. A new client dials at the next probe, and asks any sentinel.
func (s *Store) replaceClient(old *redis.Client, err error) {
	s.mu.Lock()
	n := old.PoolStats().TotalConns
	lost := demoted(err)
	if s.closed || s.client.Load() != old || lost && n == 0 {
		s.mu.Unlock()
		return
	}
	s.client.Store(s.dial())
	s.mu.Unlock()
	err = old.Close()
	if lost {
		s.log.Warn("regional store is no primary any more: all connections to it are given up", "connections", n, "err", err)
	}
}

// Close closes all connections. Requests that wait fail.
func (s *Store) Close() error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	for i := range s.lanes {
		s.lanes[i].close()
		s.budgets.lanes[i].close()
	}
	var err error
	if s.cluster != nil {
		err = s.cluster.close()
	} else {
		err = s.client.Load().Close()
	}
	s.flushes.Wait()
	if err != nil {
		return fmt.Errorf("close regional store: %w", err)
	}
	return nil
}
