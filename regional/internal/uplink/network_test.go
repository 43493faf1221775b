package uplink

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/transport/dns"
	"github.com/quorate/quorate/regional/core/lease"
)

func waitUntil(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%s: not within %s", what, patience)
		}
	}
}

func TestAgentConnectsAndReconnectsWithSlowDNS(t *testing.T) {
	t.Parallel()
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return nil, errDown })
	answer := make(chan struct{})
	defer close(answer)
	names := dns.New(func(ctx context.Context, _ string) ([]string, error) {
		<-answer
		return []string{"127.0.0.1"}, ctx.Err()
	})
	endpoint := strings.Replace(c.addr, "127.0.0.1", "localhost", 1)
	a := startWith(t, newMemory(), Config{Coordinators: []string{endpoint}, Timing: quota.DefaultTiming(), names: names})
	waitUntil(t, "the problem names DNS", func() bool { return strings.Contains(a.Status().Problem, "DNS: lookup") })
	answer <- struct{}{} // the only one
	for range 3 {
		c.next(t, "sync on a new connection", any1)
	}
}

// offering is a leader that offers one configuration.
type offering struct {
	config atomic.Pointer[quota.Config]
}

func (o *offering) answer(req quota.SyncRequest) quota.SyncResponse {
	resp := session(1)
	resp.Seq, resp.Cluster = req.Seq, "c1"
	if c := o.config.Load(); c.Version > req.Config {
		resp.Config = c
	}
	return *resp
}

// lossyLink is a listener in memory. Each connection brings the agent 25 kB a second, as TCP does with packet loss,
// and breaks after 200 kB.
type lossyLink struct {
	calls    chan net.Conn
	received atomic.Int64
}

func (l *lossyLink) dial(context.Context, string) (net.Conn, error) {
	agent, nearAgent := net.Pipe()
	node, nearNode := net.Pipe()
	go relay(nearAgent, nearNode, new(atomic.Int64))
	go relay(nearNode, nearAgent, &l.received)
	l.calls <- node
	return agent, nil
}

func relay(from, to net.Conn, count *atomic.Int64) {
	defer from.Close()
	defer to.Close()
	buffer := make([]byte, 4096)
	for total := 0; total < 200_000; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		total += n
		count.Add(int64(n))
		time.Sleep(time.Duration(n) * time.Second / 25_000)
		to.Write(buffer[:n])
	}
}

func (l *lossyLink) Accept() (net.Conn, error) {
	if c, ok := <-l.calls; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *lossyLink) Close() error {
	close(l.calls)
	return nil
}

func (*lossyLink) Addr() net.Addr { return &net.TCPAddr{} }

func TestLeasesAreRenewedWhileLargeRulesArrive(t *testing.T) {
	var text strings.Builder
	for i := 0; text.Len() < 4<<20; i++ {
		const rule = "- {key: customer, value: cus_%x, rate_limit: {unit: minute, requests_per_unit: %d}}\n"
		fmt.Fprintf(&text, rule, rand.Uint64(), i)
	}
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for what is still under way
		var leader offering
		leader.config.Store(&quota.Config{Version: 1})
		link := &lossyLink{calls: make(chan net.Conn, 100)}
		t.Cleanup(nodetest.ServeSync(link, leader.answer))
		began := time.Now()
		a := startWith(t, newMemory(), Config{
			Coordinators: []string{"c1:7600"}, Timing: quota.DefaultTiming(), Dial: link.dial,
			Clocks: func() (mono, boot, realtime quota.Micros) {
				now := quota.MicrosOf(time.Since(began))
				return now, now, now
			},
		})
		waitUntil(t, "a session", func() bool { return a.Status().Phase == lease.Connected })

		for i, edit := range []struct {
			reason, text string
			mostBytes    int64
		}{
			{"new rules are compressed", text.String(), 1500 << 10},
			{"an edit sends what has changed", strings.Replace(text.String(), ": 100}", ": 99}", 1), 250 << 10},
		} {
			want := quota.Config{
				Version: uint64(2 + i), Sources: []quota.Source{{Name: "shop.yaml", Text: edit.text}},
				Shares: quota.Shares{{Region: "eu", Weight: 1}}, Limits: []quota.KeyLimit{{Key: "k", Requests: 5}},
				Generations: []quota.Generation{{Rule: "r", Number: 1}},
			}
			link.received.Store(0)
			leader.config.Store(&want)
			waitUntil(t, edit.reason, func() bool {
				if s := a.Status(); s.Phase != lease.Connected {
					t.Fatalf("%s: the agent is %s: %s", edit.reason, s.Phase, s.Problem)
				}
				return a.local.Config() == want.Version
			})
			a.local.mu.Lock()
			if !reflect.DeepEqual(a.local.adopted, want) {
				t.Errorf("%s: the agent has another configuration", edit.reason)
			}
			a.local.mu.Unlock()
			if have := link.received.Load(); have > edit.mostBytes {
				t.Errorf("%s: have %d bytes, want at most %d", edit.reason, have, edit.mostBytes)
			}
		}
	})
}
