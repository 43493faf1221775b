package raftnode

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Raft sends a follower up to 64 entries at once, whatever their size, and gives the message a fixed deadline. After a
// timeout it sends the same entries again, so a follower behind a slow link would never get past them. This file limits
// messages by their size, and lets deadlines grow with it. lost_connections.go tells a slow link from a dead one.

const (
	// minBatchBytes takes about five seconds at a round trip of 240 ms with 2 % packet loss.
	minBatchBytes = 256 << 10
	maxBatchBytes = 8 << 20

	// slowestLink is the throughput, in bytes a second, at which a message of any size still arrives in time.
	slowestLink = 16 << 10
	// minSenderSilence is long enough for TCP to retransmit a segment several times.
	minSenderSilence = 10 * time.Second
)

// batchLimits has the bytes of entries that one message to each follower may carry. It is safe for concurrent use.
type batchLimits struct {
	mu   sync.Mutex
	byID map[raft.ServerID]int
}

// trim drops the entries of a request that exceed the follower's limit, but never the first. It reports whether it has
// dropped any.
//
// This is safe only because raft reads from the request, after the call, which entries the follower has stored.
// TestRaftCountsOnlyTheEntriesLeftInARequest fails if a version of raft does not.
func (b *batchLimits) trim(id raft.ServerID, req *raft.AppendEntriesRequest) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	left := max(b.byID[id], minBatchBytes)
	for i, entry := range req.Entries {
		left -= len(entry.Data)
		if left < 0 && i > 0 {
			req.Entries = req.Entries[:i]
			return true
		}
	}
	return false
}

// grow doubles a follower's limit, so that a fast link with a long round trip is used fully.
func (b *batchLimits) grow(id raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.byID[id] = min(2*max(b.byID[id], minBatchBytes), maxBatchBytes)
}

func (b *batchLimits) reset(id raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.byID, id)
}

// sendingConn is the dialer's side of a connection. It extends raft's deadline by the time that the bytes written take
// on the slowest link, because one entry can have megabytes, and cannot be split. Raft uses it for one call at a time.
type sendingConn struct {
	net.Conn
	deadline time.Time
}

func (c *sendingConn) SetDeadline(t time.Time) error {
	c.deadline = t
	return c.Conn.SetDeadline(t)
}

func (c *sendingConn) Write(b []byte) (int, error) {
	if !c.deadline.IsZero() {
		extension := time.Duration(len(b)) * time.Second / slowestLink
		if err := c.SetDeadline(c.deadline.Add(extension)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Write(b)
}

// receivingConn is the accepting side of a connection. It closes if the sender falls silent in the middle of a request,
// but may be idle between requests. Raft reads a snapshot in its main loop and without a deadline, so a follower whose
// leader has vanished meanwhile could not vote until TCP gives up, minutes later.
type receivingConn struct {
	net.Conn
	maxSilence time.Duration
	// inRequest is set from the first byte of a request until its response.
	inRequest atomic.Bool
}

func (c *receivingConn) Read(b []byte) (int, error) {
	var deadline time.Time
	if c.inRequest.Load() {
		deadline = time.Now().Add(c.maxSilence)
	}
	_ = c.SetReadDeadline(deadline) // fails only on a closed connection, which Read reports
	n, err := c.Conn.Read(b)
	c.inRequest.Store(true)
	if err != nil {
		_ = c.Close() // raft reads on after an error, to discard the rest of a snapshot
	}
	return n, err
}

func (c *receivingConn) Write(b []byte) (int, error) {
	c.inRequest.Store(false)
	return c.Conn.Write(b)
}
