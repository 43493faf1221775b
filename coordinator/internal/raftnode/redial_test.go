package raftnode

import (
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// vanishing stands for machines that disappear without a word. Dials to them time out, and the connections that they
// had stay silent for ever, also when their names lead to new machines.
type vanishing struct {
	gone  sync.Map // addresses
	since sync.Map // when each address has vanished
}

type vanishingConn struct {
	net.Conn
	void net.Conn // on which nothing arrives
	dead func() bool
}

func (c vanishingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.dead() {
		return c.void.Read(b)
	}
	return n, err
}

func (c vanishingConn) Write(b []byte) (int, error) {
	if c.dead() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (c vanishingConn) SetDeadline(t time.Time) error {
	c.void.SetDeadline(t)
	return c.Conn.SetDeadline(t)
}

func (c vanishingConn) Close() error {
	c.void.Close()
	return c.Conn.Close()
}

func (v *vanishing) configure(cfg *Config) {
	cfg.Timeouts = Timeouts{Stall: 25 * time.Second}
	cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
		if _, gone := v.gone.Load(to); gone {
			time.Sleep(timeout)
			return nil, os.ErrDeadlineExceeded
		}
		c, err := bubbletest.DialTimeout(network, to, timeout)
		if err != nil {
			return nil, err
		}
		dialed := time.Now()
		void, _ := net.Pipe()
		return vanishingConn{c, void, func() bool {
			since, ok := v.since.Load(to)
			return ok && !dialed.After(since.(time.Time))
		}}, nil
	}
}

func TestMemberRejoinsFromANewMachineWithinSeconds(t *testing.T) {
	for _, down := range []time.Duration{2 * time.Second, 55 * time.Second, 120 * time.Second, 126 * time.Second} {
		bubbletest.Subtest(t, down.String(), func(t *testing.T) {
			var v vanishing
			c := newCluster(t, 3, v.configure)
			c.propose("a")
			c.agree("[a]")
			moved := c.followers(c.leader())[0]
			v.gone.Store(moved.cfg.Bind, true)
			v.since.Store(moved.cfg.Bind, time.Now())
			c.stop(moved)
			c.propose("b")
			time.Sleep(down)

			c.start(moved)
			v.gone.Clear()
			began := time.Now()
			c.agree("[a b]")
			if took := time.Since(began); took > 5*time.Second {
				t.Errorf("it has caught up after %s", took)
			}
		})
	}
}
