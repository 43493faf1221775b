package redisbucket

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// asAgent gives a store an agent's default timeouts, and a password.
func asAgent(c *Config) {
	c.Timeout, c.DialTimeout, c.Budget = 0, 0, 0
	c.Username = "agent"
	c.Password = "token"
}

// addUser makes a server ask for the credentials of asAgent before it runs a script.
func addUser(t *testing.T, r *redistest.Server) {
	t.Helper()
	succeed(t, second(r.Do("ACL", "SETUSER", "agent", "on", ">token", "~*", "+@all")))
	succeed(t, second(r.Do("ACL", "SETUSER", "default", "-@scripting")))
}

// behindSentinel returns the URL of a sentinel that names a proxy as the primary.
func behindSentinel(t *testing.T, proxyURL string) string {
	t.Helper()
	host, port, err := net.SplitHostPort(strings.TrimPrefix(proxyURL, "redis://"))
	succeed(t, err)
	sentinel := redistest.RunSentinels(t, 0, 1).Sentinels[0]
	succeed(t, second(sentinel.Do("SENTINEL", "MONITOR", "slow", host, port, "1")))
	return "redis+sentinel://" + sentinel.Addr() + "/slow"
}

func TestAnAgentConnectsWhereTheCheckAcceptsASlowLogin(t *testing.T) {
	t.Parallel()
	const slow = 400 * time.Millisecond
	asIs := func(_ *testing.T, url string) string { return url }
	for name, tt := range map[string]struct {
		hostedtest.Service
		url func(t *testing.T, proxy string) string
	}{
		"one server":               {hostedtest.Service{Login: slow}, asIs},
		"longer than a sync waits": {hostedtest.Service{Login: 2 * time.Second}, asIs},
		"without HELLO":            {hostedtest.Service{Login: slow, Refuses: []string{"hello"}}, asIs},
		"sentinel":                 {hostedtest.Service{Login: slow}, behindSentinel},
		"cluster": {hostedtest.Service{Login: slow, OwnsSlots: true}, func(_ *testing.T, url string) string {
			return strings.Replace(url, "redis://", "redis+cluster://", 1)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var server *redistest.Server
			if tt.OwnsSlots {
				server = redistest.RunCluster(t, 1, false).Nodes[0]
			} else {
				server = redistest.Run(t)
			}
			addUser(t, server)
			cfg := Config{URL: tt.url(t, tt.Run(t, server.Addr())), Prefix: newPrefix()}
			asAgent(&cfg)
			repeat(t, func() error { return second(Check(t.Context(), cfg)) })

			s := openAt(t, cfg.URL, func(c *Config) {
				asAgent(c)
				c.Timeout = c.withDefaults().Timeout
				c.Budget = patient // so that a take ends with its flush
			})
			var st bucket.State
			repeat(t, func() (err error) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second) // as the sync loop does
				defer cancel()
				st, err = s.State(ctx)
				return err
			})
			first := of(st, ask("k", 1, full(per(1, day, 10))))
			if _, err := s.Take(t.Context(), first); errors.Is(err, errSlowLogin) {
				t.Errorf("the first request finds no connection: %v", err)
			}
			repeat(t, func() error { return second(s.Take(t.Context(), first)) })
		})
	}
}

// A server that is paused accepts connections, and answers no login.
func TestALoginHasThreeSecondsAndNoCallWaitsForThem(t *testing.T) {
	t.Parallel()
	server := redistest.Run(t)
	succeed(t, server.Pause())
	t.Cleanup(func() { succeed(t, server.Resume()) })

	s := openAt(t, server.URL(), asAgent)
	for name, ctx := range map[string]context.Context{"a flush": context.Background(), "another call": t.Context()} {
		_, err := s.State(ctx)
		if !errors.Is(err, errSlowLogin) || !errors.Is(err, enforce.ErrStoreDown) || reason(err) != "timeout" {
			t.Errorf("%s: have %v, want that it times out before the login", name, err)
		}
	}

	began := time.Now()
	_, err := Check(t.Context(), Config{URL: server.URL()})
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "the login") {
		t.Errorf("the check: have %v", err)
	}
	if took := time.Since(began); took < 3*time.Second {
		t.Errorf("the check has given up after %s", took)
	}
}
