package raftnode

import (
	"crypto/rand"
	"encoding/base64"
	"io"
	mathrand "math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// link models the path to a node, for each connection separately.
type link struct {
	bytesPerSecond int
	roundTrip      time.Duration
	// loss is the share of TCP segments that are lost. Each holds up its connection for a retransmission.
	loss float64
}

// links has the link to each address. Other addresses are reached at once.
type links struct{ to sync.Map }

func (l *links) configure(cfg *Config) {
	dial := cfg.Dial
	cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
		c, err := dial(network, to, timeout)
		if err != nil {
			return nil, err
		}
		return &linkConn{Conn: c, links: l, to: to}, nil
	}
}

type linkConn struct {
	net.Conn
	links     *links
	to        string
	inRequest bool
}

func (c *linkConn) Read(b []byte) (int, error) {
	c.inRequest = false
	return c.Conn.Read(b)
}

func (c *linkConn) Write(b []byte) (int, error) {
	const segment = 1460
	stored, _ := c.links.to.Load(c.to)
	l, isSlow := stored.(link)
	if !isSlow {
		return c.Conn.Write(b)
	}
	delay := time.Duration(len(b)) * time.Second / time.Duration(l.bytesPerSecond)
	if !c.inRequest {
		delay += l.roundTrip
	}
	c.inRequest = true
	for range len(b) / segment {
		if mathrand.Float64() < l.loss {
			delay += l.roundTrip
		}
	}
	time.Sleep(delay)
	return c.Conn.Write(b)
}

// incompressible returns an entry that takes its full size on a link.
func incompressible(size int) []byte {
	random := make([]byte, size*3/4)
	_, _ = rand.Read(random) // never fails
	return base64.StdEncoding.AppendEncode(nil, random)
}

// missEntries stops a follower, and commits entries without it.
func (c *cluster) missEntries(follower *member, count, size int) {
	c.t.Helper()
	c.kill(follower)
	leader := c.leader()
	for range count {
		if _, err := leader.node.Propose(c.t.Context(), incompressible(size)); err != nil {
			c.t.Fatal(err)
		}
	}
}

func TestFollowerCatchesUpOverASlowLink(t *testing.T) {
	slow := link{bytesPerSecond: 60_000}
	lossy := link{bytesPerSecond: 50_000, roundTrip: 240 * time.Millisecond, loss: 0.02}
	for _, tt := range []struct {
		reason      string
		link        link
		count, size int
	}{
		{"an import at 60 kB a second", slow, 40, 60_000},
		{"an import at 240 ms with loss", lossy, 40, 80_000},
		{"one large entry", slow, 1, 3_000_000},
	} {
		bubbletest.Subtest(t, tt.reason, func(t *testing.T) {
			var l links
			c := newCluster(t, 3, production, l.configure)
			leader := c.healthyLeader()
			behind := c.followers(leader)[0]
			c.missEntries(behind, tt.count, tt.size)
			l.to.Store(behind.cfg.Bind, tt.link)
			c.start(behind)
			eventually(t, "the follower is healthy", func() bool { return healthyVoters(leader) == 3 })
			if have, want := behind.node.raft.LastIndex(), leader.node.raft.LastIndex(); have != want {
				t.Errorf("the follower is healthy with %d of %d entries", have, want)
			}
		})
	}
}

func TestLeaderWaitsForTheFollowerThatItsQuorumNeeds(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var l links
		c := newCluster(t, 3, production, l.configure)
		leader := c.healthyLeader()
		behind, other := c.followers(leader)[0], c.followers(leader)[1]
		c.missEntries(behind, 40, 100_000) // more than twice the stall timeout
		l.to.Store(behind.cfg.Bind, link{bytesPerSecond: 60_000})
		c.start(behind)
		time.Sleep(5 * time.Second)
		c.kill(other)
		c.propose("a")
		if err := c.stop(leader); err != nil {
			t.Errorf("the leader has exited: %v", err)
		}
	})
}

// batchLimits.trim shortens raft's own request. If raft went by what it had put into the request, it would commit
// entries that only the leader has.
func TestRaftCountsOnlyTheEntriesLeftInARequest(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		const entries = 8
		var l links
		c := newCluster(t, 2, production, l.configure)
		leader := c.healthyLeader()
		follower := c.followers(leader)[0]
		l.to.Store(follower.cfg.Bind, link{bytesPerSecond: 60_000})
		last := leader.node.raft.LastIndex() + entries
		for range entries {
			leader.node.raft.Apply(incompressible(minBatchBytes*2/3), 0)
		}
		steps := map[uint64]bool{}
		eventually(t, "all entries are committed", func() bool {
			committed := leader.node.raft.CommitIndex()
			stored := follower.node.raft.LastIndex()
			if committed > stored {
				t.Fatalf("entry %d is committed, but the follower has only %d", committed, stored)
			}
			steps[stored] = true
			return committed == last
		})
		if len(steps) < entries {
			t.Errorf("the follower's log has ended at %v, want one entry in each message", steps)
		}
	})
}

func TestBatchesGrowOnAFastLink(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var l links
		c := newCluster(t, 3, production, l.configure)
		leader := c.healthyLeader()
		behind := c.followers(leader)[0]
		c.missEntries(behind, 40, 200_000)
		l.to.Store(behind.cfg.Bind, link{bytesPerSecond: 100 << 20, roundTrip: 240 * time.Millisecond})
		c.start(behind)
		began := time.Now()
		c.healthyLeader()
		if took := time.Since(began); took > 6*time.Second { // one entry in each round trip would take 10 s
			t.Errorf("it has caught up after %s", took)
		}
	})
}

// trippingConn calls trip before it sends more than limit bytes.
type trippingConn struct {
	net.Conn
	limit *atomic.Int64
	trip  func()
}

func (c trippingConn) Write(b []byte) (int, error) {
	if c.limit.Add(-int64(len(b))) < 0 {
		c.trip()
	}
	return c.Conn.Write(b)
}

func TestFollowerVotesAfterTheSenderOfItsSnapshotFallsSilent(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var s silence
		var limit atomic.Int64
		var trip atomic.Pointer[func()]
		limit.Store(1 << 40)
		c := newCluster(t, 3, s.configure, func(cfg *Config) {
			dial := cfg.Dial
			cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
				conn, err := dial(network, to, timeout)
				if err != nil {
					return nil, err
				}
				return trippingConn{conn, &limit, func() { (*trip.Load())() }}, nil
			}
		})
		old := c.healthyLeader()
		behind := c.followers(old)[0]
		has := behind.node.raft.LastIndex()
		c.missEntries(behind, 70, 10_000)
		eventually(t, "the follower needs a snapshot", func() bool {
			first, err := old.node.bolt.FirstIndex()
			return err == nil && first > has+1
		})
		goDark := func() { s.addresses.Store(old.cfg.Bind, true) }
		trip.Store(&goDark)
		limit.Store(200_000)
		c.start(behind)
		eventually(t, "a part of the snapshot is sent", func() bool { return s.has(old.cfg.Bind) })
		began := time.Now()
		c.leader(old)
		if took := time.Since(began); took > 2*minSenderSilence {
			t.Errorf("the others have a leader after %s", took)
		}
	})
}

// An idle connection must stay open, because raft does not repeat a request for a vote.
func TestReceiverKeepsAnIdleConnection(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		sender, accepted := net.Pipe()
		defer sender.Close()
		go func() { // echoes until the sender closes
			receiver := &receivingConn{Conn: accepted, maxSilence: time.Second}
			_, _ = io.Copy(receiver, receiver)
		}()
		for range 2 {
			time.Sleep(time.Hour)
			if _, err := sender.Write([]byte("a")); err != nil {
				t.Fatal(err)
			}
			if _, err := sender.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
		}
	})
}
