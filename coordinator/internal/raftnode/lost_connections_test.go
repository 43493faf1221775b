package raftnode

import (
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// firewall can lose the state of open connections. It then drops all that they carry, also their end.
type firewall struct {
	mu    sync.Mutex
	conns []*trackedConn
	// onWrite, if set, is called before each write of a dialer.
	onWrite atomic.Pointer[func(c *trackedConn, bytes int)]
}

type trackedConn struct {
	net.Conn
	firewall *firewall
	to       string
	isLost   atomic.Bool
	isClosed atomic.Bool
	void     net.Conn // on which nothing arrives
}

func (f *firewall) configure(cfg *Config) {
	dial := cfg.Dial
	cfg.Dial = func(network, to string, timeout time.Duration) (net.Conn, error) {
		conn, err := dial(network, to, timeout)
		if err != nil {
			return nil, err
		}
		c := &trackedConn{Conn: conn, firewall: f, to: to}
		c.void, _ = net.Pipe()
		f.mu.Lock()
		defer f.mu.Unlock()
		f.conns = append(f.conns, c)
		return c, nil
	}
}

func (f *firewall) each(do func(*trackedConn)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.conns {
		do(c)
	}
}

// loseAll loses the open connections to an address.
func (f *firewall) loseAll(to string) {
	f.each(func(c *trackedConn) { c.isLost.CompareAndSwap(false, c.to == to) })
}

// after calls lose once, with the connection on which some bytes have gone to an address. It returns when that was.
func (f *firewall) after(bytes int64, to string, lose func(*trackedConn)) *atomic.Pointer[time.Time] {
	var at atomic.Pointer[time.Time]
	var sent atomic.Int64
	f.onWrite.Store(new(func(c *trackedConn, n int) {
		isDue := c.to == to && n > 1000 && sent.Add(int64(n)) > bytes
		if isDue && at.CompareAndSwap(nil, new(time.Now())) {
			lose(c)
		}
	}))
	return &at
}

func (c *trackedConn) Write(b []byte) (int, error) {
	if c.isClosed.Load() {
		return 0, net.ErrClosed
	}
	if notify := c.firewall.onWrite.Load(); notify != nil {
		(*notify)(c, len(b))
	}
	if c.isLost.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (c *trackedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.isLost.Load() {
		return c.void.Read(b)
	}
	return n, err
}

func (c *trackedConn) SetDeadline(t time.Time) error {
	if c.isClosed.Load() { // a later deadline would undo what Close does to a lost connection
		return net.ErrClosed
	}
	_ = c.void.SetDeadline(t)
	return c.Conn.SetDeadline(t)
}

func (c *trackedConn) Close() error {
	c.isClosed.Store(true)
	_ = c.void.Close()
	if c.isLost.Load() {
		return c.Conn.SetReadDeadline(time.Now()) // ends a read, and tells the other end nothing
	}
	return c.Conn.Close()
}

// clusterBehind returns a cluster whose nodes dial through a firewall, and over links.
func clusterBehind(t *testing.T, f *firewall, l *links, settings func(*Config)) *cluster {
	t.Helper()
	t.Cleanup(func() { f.each(func(c *trackedConn) { _ = c.Conn.Close() }) })
	return newCluster(t, 3, settings, l.configure, f.configure)
}

func TestFollowerCatchesUpAfterItsConnectionsAreLost(t *testing.T) {
	const within = 20 * time.Second
	defaults := func(cfg *Config) {
		production(cfg)
		cfg.Timeouts = Timeouts{}
	}
	for name, settings := range map[string]func(*Config){"defaults": defaults, "init": production} {
		for _, tt := range []struct {
			reason      string
			size        int
			lostAt      int64
			onlyItsConn bool
		}{
			{"all, during a large entry", 1_700_000, 200_000, false},
			{"all, before a large entry", 1_700_000, 0, false},
			{"all, before a small entry", 2000, 0, false},
			{"only that of the entry", 1_700_000, 200_000, true},
			{"only that of the entry, before it", 1_700_000, 0, true},
		} {
			bubbletest.Subtest(t, name+", "+tt.reason, func(t *testing.T) {
				var f firewall
				var l links
				c := clusterBehind(t, &f, &l, settings)
				leader := c.healthyLeader()
				follower := c.followers(leader)[0]
				l.to.Store(follower.cfg.Bind, link{bytesPerSecond: 5 << 20, roundTrip: 240 * time.Millisecond})
				time.Sleep(time.Minute) // so that the pool has connections
				lostAt := f.after(tt.lostAt, follower.cfg.Bind, func(conn *trackedConn) {
					conn.isLost.Store(true)
					if !tt.onlyItsConn {
						f.loseAll(follower.cfg.Bind)
					}
				})
				if _, err := leader.node.Propose(t.Context(), incompressible(tt.size)); err != nil {
					t.Fatal(err)
				}
				last := leader.node.raft.LastIndex()
				eventually(t, "the follower has the entry", func() bool {
					return follower.node.raft.LastIndex() >= last && healthyVoters(leader) == 3
				})
				took := time.Since(*lostAt.Load())
				if took > within {
					t.Errorf("it is healthy %s after the loss, want %s at most", took, within)
				}
				t.Logf("healthy after %s", took)
			})
		}
	}
}

// missSnapshot stops a follower until it needs a snapshot of 3 MB.
func (c *cluster) missSnapshot(follower *member) {
	c.t.Helper()
	has := follower.node.raft.LastIndex()
	c.missEntries(follower, 60, 50_000)
	eventually(c.t, "the follower needs a snapshot", func() bool {
		first, err := c.leader().node.bolt.FirstIndex()
		return err == nil && first > has+1
	})
}

func shortLog(cfg *Config) { cfg.Timeouts = Timeouts{} }

func TestFollowerCatchesUpAfterTheConnectionOfItsSnapshotIsLost(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		var f firewall
		c := clusterBehind(t, &f, new(links), shortLog)
		leader := c.healthyLeader()
		behind := c.followers(leader)[0]
		c.missSnapshot(behind)
		lostAt := f.after(1_000_000, behind.cfg.Bind, func(*trackedConn) { f.loseAll(behind.cfg.Bind) })
		c.start(behind)
		c.healthyLeader()
		if took := time.Since(*lostAt.Load()); took > 20*time.Second {
			t.Errorf("it is healthy %s after the loss", took)
		}
	})
}

// The follower answers no heartbeat meanwhile, so those time out.
func TestASlowSnapshotIsSentOnce(t *testing.T) {
	for name, losesOthers := range map[string]bool{"undisturbed": false, "the other connections are lost": true} {
		bubbletest.Subtest(t, name, func(t *testing.T) {
			var f firewall
			var l links
			c := clusterBehind(t, &f, &l, shortLog)
			leader := c.healthyLeader()
			behind := c.followers(leader)[0]
			c.missSnapshot(behind)
			l.to.Store(behind.cfg.Bind, link{bytesPerSecond: 50_000, roundTrip: 240 * time.Millisecond})
			f.after(1_000_000, behind.cfg.Bind, func(snapshot *trackedConn) {
				f.each(func(conn *trackedConn) {
					conn.isLost.Store(losesOthers && conn.to == snapshot.to && conn != snapshot)
				})
			})
			c.start(behind)
			began := time.Now()
			c.healthyLeader()
			if took := time.Since(began); took > 75*time.Second { // 3 MB take 60 s
				t.Errorf("it is healthy after %s", took)
			}
		})
	}
}
