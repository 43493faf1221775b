package redisbucket

import (
	"context"
	"errors"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/transport/dns"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestStoreConnectsWithSlowDNS(t *testing.T) {
	at, err := url.Parse(shared.URL())
	if err != nil {
		t.Fatal(err)
	}
	ip := at.Hostname()
	at.Host = net.JoinHostPort("redis.test", at.Port())
	answer := make(chan struct{})
	defer close(answer)
	s := openAt(t, at.String(), func(c *Config) {
		c.DialTimeout = 0 // the default
		c.hostNames = dns.New(func(ctx context.Context, _ string) ([]string, error) {
			<-answer
			return []string{ip}, ctx.Err()
		})
	})
	_, err = s.State(t.Context())
	if !unreachable(err) || !strings.Contains(err.Error(), "DNS: lookup redis.test") {
		t.Fatalf("have %v, want an error that names DNS", err)
	}
	answer <- struct{}{} // the only one
	deadline := time.Now().Add(patient)
	for connections := 0; connections < 2; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("have %v after %d connections", err, connections)
		}
		if _, err = s.State(t.Context()); err == nil {
			connections++
			s.replaceClient(s.client.Load(), net.ErrClosed)
		}
	}
}

func TestMaxClientsIsNamed(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	last := redis.NewClient(&redis.Options{Addr: r.Addr(), ReadTimeout: patient})
	defer last.Close() //nolint:errcheck // the test is over
	setMaxClients := func(n string) {
		if err := last.ConfigSet(t.Context(), "maxclients", n).Err(); err != nil {
			t.Fatal(err)
		}
	}
	setMaxClients("1")
	for _, url := range []string{r.URL(), "redis://ann:secret@" + r.Addr() + "/2", "redis+cluster://" + r.Addr()} {
		if _, err := Check(t.Context(), Config{URL: url, Timeout: patient}); !errors.Is(err, errMaxClients) {
			t.Errorf("check of %s: have %v", url, err)
		}
	}
	s := openAt(t, r.URL(), nil)
	if _, err := s.State(t.Context()); !errors.Is(err, errMaxClients) || !errors.Is(s.Problem(), errMaxClients) {
		t.Errorf("have %v, and the problem %v", err, s.Problem())
	}
	setMaxClients("100")
	state(t, s)
	if err := s.Problem(); err != nil {
		t.Errorf("with room again: have %v", err)
	}
}
