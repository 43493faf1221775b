package raftnode

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// A firewall or NAT can lose the state of an open connection, and then drops its packets without telling either end.
// A deadline cannot tell that from a slow link, on which a large entry or a snapshot takes minutes. Nor can heartbeats,
// because a follower answers none while it receives a snapshot. But the receiver knows whether a request is arriving.
// So when a call is overdue, the sender asks the receiver about it, over a new connection.

// idleAnswersUntilLost is in how many answers in a row the receiver must call a connection idle, while the sender waits
// on it. One is not enough, because the request or the response may be in transit.
const idleAnswersUntilLost = 3

// inbound has the Raft connections that this node has accepted and not closed. It is safe for concurrent use.
type inbound struct {
	mu     sync.Mutex
	lastID uint64
	byID   map[uint64]*receivingConn
}

type inboundConn struct {
	net.Conn
	among *inbound
	id    uint64
}

// add returns a connection that is listed until it is closed, and its id.
func (in *inbound) add(c net.Conn, maxSilence time.Duration) (*receivingConn, uint64) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.lastID++
	listed := &receivingConn{Conn: inboundConn{Conn: c, among: in, id: in.lastID}, maxSilence: maxSilence}
	in.byID[in.lastID] = listed
	return listed, in.lastID
}

func (c inboundConn) Close() error {
	c.among.mu.Lock()
	delete(c.among.byID, c.id)
	c.among.mu.Unlock()
	return c.Conn.Close()
}

// busy returns hello.Busy for some connections.
func (in *inbound) busy(ids []uint64) map[uint64]bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	open := map[uint64]bool{}
	for _, id := range ids {
		if c := in.byID[id]; c != nil {
			open[id] = c.inRequest.Load()
		}
	}
	return open
}

// call is a request that waits for its response.
type call struct {
	began time.Time
	// idleAnswers counts the answers in a row that have called its connection idle. Only the watcher uses it.
	idleAnswers int
}

func (c *outboundConn) Write(b []byte) (int, error) {
	if c.call.Load() == nil {
		c.call.Store(&call{began: time.Now()})
	}
	return c.Conn.Write(b)
}

func (c *outboundConn) Read(b []byte) (int, error) {
	defer c.call.Store(nil)
	return c.Conn.Read(b)
}

// watchConnections closes the connections that were lost, until ctx ends. Raft then repeats their calls on new ones.
func (s *stream) watchConnections(ctx context.Context) {
	tick := time.NewTicker(s.cfg.Timeouts.Heartbeat)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		var asking sync.WaitGroup
		for _, conns := range s.outbound.byRun() {
			asking.Go(func() { s.closeLost(conns) })
		}
		asking.Wait()
	}
}

// byRun groups the connections by the process at their other end, and then by their ids. It leaves out those without
// an id, about which nobody can be asked.
func (o *outbound) byRun() map[string]map[uint64]*outboundConn {
	all := map[string]map[uint64]*outboundConn{}
	for key := range o.conns.Range {
		c, ok := key.(*outboundConn)
		if !ok || c.id == 0 {
			continue
		}
		if all[c.run] == nil {
			all[c.run] = map[uint64]*outboundConn{}
		}
		all[c.run][c.id] = c
	}
	return all
}

// closeLost asks a node about the connections to it, if a call is overdue. If one is lost, it also closes the idle
// ones, which have probably shared its fate.
func (s *stream) closeLost(conns map[uint64]*outboundConn) {
	overdue := map[*outboundConn]*call{}
	var newest *outboundConn // its address is the most likely to be right
	for _, c := range conns {
		if open := c.call.Load(); open != nil && time.Since(open.began) > s.cfg.Timeouts.Heartbeat {
			overdue[c] = open
		}
		if newest == nil || c.id > newest.id {
			newest = c
		}
	}
	if len(overdue) == 0 {
		return
	}
	question := hello{Purpose: purposeAsk, About: slices.Collect(maps.Keys(conns))}
	asked, answer, err := s.dial(newest.address, question, helloTimeout)
	if err != nil {
		return // new connections would be no better
	}
	_ = asked.Close() // the answer is read
	if answer.Run != newest.run {
		s.outbound.closeOutdated(answer)
		return
	}
	if !isAnyLost(overdue, answer.Busy) {
		return
	}
	s.cfg.Logger.Warn("a connection to another node was lost without notice, so it is replaced; "+
		"if this repeats, check the firewalls and NAT between the two", slog.String("to", answer.Node))
	for id, c := range conns {
		if !answer.Busy[id] {
			_ = c.Close() // it may be closed already
		}
	}
}

// isAnyLost notes the receiver's answer in each overdue call, and reports whether one will never get its response.
func isAnyLost(overdue map[*outboundConn]*call, busy map[uint64]bool) (isLost bool) {
	for c, open := range overdue {
		isBusy, isOpen := busy[c.id]
		if isBusy || c.call.Load() != open { // it may have got its response meanwhile
			open.idleAnswers = 0
			continue
		}
		open.idleAnswers++
		isLost = isLost || !isOpen || open.idleAnswers >= idleAnswersUntilLost
	}
	return isLost
}
