package dns

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// answer is what the name server says, and after how long.
type answer struct {
	ips   string
	err   error
	after time.Duration
}

type connTo struct {
	net.Conn
	address string
}

// connect reaches every address but the one called dark.
func connect(ctx context.Context, _, address string) (net.Conn, error) {
	if address == "dark:1" {
		<-ctx.Done()
	}
	return connTo{address: address}, ctx.Err()
}

func TestDialsWhileDNSIsSlowOrFails(t *testing.T) {
	const slow = 5 * time.Second
	servfail := &net.DNSError{Name: "redis", Err: "server misbehaving", IsTemporary: true}
	gone := &net.DNSError{Name: "redis", Err: "no such host", IsNotFound: true}
	story := []struct {
		reason string
		answer answer
		want   string
	}{
		{"the first lookup is slow", answer{ips: "a", after: slow}, "DNS: lookup redis: no answer yet"},
		{"it has finished meanwhile", answer{ips: "a", after: slow}, "a:1"},
		{"a quick answer counts at once", answer{ips: "b"}, "b:1"},
		{"a slow one comes too late", answer{ips: "c", after: slow}, "b:1"},
		{"but counts for the next dial", answer{err: servfail}, "c:1"},
		{"a timeout changes nothing", answer{err: context.DeadlineExceeded, after: slow}, "c:1"},
		{"a silent address leaves time for others", answer{ips: "dark dark dark d"}, "d:1"},
		{"DNS is not blamed while it works", answer{ips: "dark"}, "deadline exceeded"},
		{"an old address is called that", answer{err: servfail}, "last known address; DNS: " + servfail.Error() + ")"},
		{"the name is removed", answer{err: gone}, "DNS: " + gone.Error()},
		{"and its address is forgotten", answer{err: servfail}, "DNS: " + servfail.Error()},
	}
	synctest.Test(t, func(t *testing.T) {
		var now atomic.Pointer[answer]
		dial := New(func(ctx context.Context, _ string) ([]string, error) {
			a := now.Load()
			time.Sleep(a.after)
			if a.err != nil {
				return nil, a.err
			}
			return strings.Fields(a.ips), ctx.Err()
		}).Dialer(connect)
		for _, step := range story {
			now.Store(&step.answer)
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			conn, err := dial(ctx, "tcp", "redis:1")
			cancel()
			var have string
			if err != nil {
				have = err.Error()
			} else {
				have = conn.(connTo).address
			}
			if !strings.HasSuffix(have, step.want) {
				t.Errorf("%s: have %q, want %q", step.reason, have, step.want)
			}
			time.Sleep(2 * slow)
		}
	})
}

func TestOnlyTheFirstLookupIsAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(func(context.Context, string) ([]string, error) {
			time.Sleep(5 * time.Second)
			return []string{"a"}, nil
		})
		began := time.Now()
		c.Prefetch("c1:1", "c2:1")
		for _, address := range []string{"c1:1", "c2:1", "c1:2", "[::1]:1", "no address"} {
			c.Await(t.Context(), address)
			synctest.Wait()
		}
		if have := time.Since(began); have != 5*time.Second {
			t.Errorf("have waited %s, want the time of one lookup", have)
		}
	})
}
