package raftnode

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

// Strangers who connect and say nothing must not keep the nodes from electing a leader.
func TestStrangersDoNotDelayAnElection(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.propose("a")
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	defer func() { cancel(); all.Wait() }()
	l := c.leader()
	for _, m := range c.followers(l) {
		for range maxGreeting + 16 {
			all.Go(func() {
				for ctx.Err() == nil {
					if conn, err := net.DialTimeout("tcp", m.cfg.Bind, time.Second); err == nil {
						stop := context.AfterFunc(ctx, func() { conn.Close() })
						io.Copy(io.Discard, conn) // until the node closes it
						stop()
						conn.Close()
					}
					time.Sleep(10 * time.Millisecond)
				}
			})
		}
	}
	time.Sleep(time.Second)
	c.kill(l)
	start := time.Now()
	for time.Since(start) < patient {
		for _, m := range c.followers(l) {
			if now, _ := m.node.Leadership(); now.Leading {
				if _, err := m.node.Verify(ctx); err == nil {
					return
				}
			}
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Errorf("no leader for %v", patient)
}
