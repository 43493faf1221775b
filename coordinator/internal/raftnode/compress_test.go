package raftnode

import (
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

type countingConn struct {
	net.Conn
	sent *atomic.Int64
}

func (c countingConn) Write(b []byte) (int, error) {
	c.sent.Add(int64(len(b)))
	return c.Conn.Write(b)
}

func TestEntriesTravelCompressed(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var sent atomic.Int64
		c := newCluster(t, 2, func(cfg *Config) {
			cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
				conn, err := bubbletest.DialTimeout(network, to, timeout)
				return countingConn{conn, &sent}, err
			}
		})
		entry := strings.Repeat("a rule,", 50_000)
		c.propose(entry)
		c.agree("[" + entry + "]")
		if have := int(sent.Load()); have > len(entry)/4 {
			t.Errorf("have sent %d bytes for an entry of %d", have, len(entry))
		}
	})
}
