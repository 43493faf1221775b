package raftnode

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/transport/dns"
)

// This file lets a member rejoin within seconds, also at a new address while its old one drops all packets. By itself,
// raft would wait out a dial, each open connection, and then a backoff.

// dialTimeout bounds a TCP handshake. The next dial resolves the name again.
const dialTimeout = 2 * time.Second

// dialTCP is the default of Config.Dial. The first lookup of a name does not count against the timeout, or slow DNS
// would make a running node seem absent.
func dialTCP(network, address string, timeout time.Duration) (net.Conn, error) {
	dns.System().Await(context.Background(), address)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	dial := dns.System().Dialer(new(net.Dialer).DialContext)
	return dial(ctx, network, address)
}

// memberAddresses returns where the members are dialed.
func (n *Node) memberAddresses() (all []string) {
	for _, m := range n.members(n.servers()) {
		all = append(all, m.Address)
	}
	return all
}

// outbound has the open connections that this node has dialed.
type outbound struct {
	conns sync.Map // of *outboundConn
}

type outboundConn struct {
	net.Conn
	among  *outbound
	member raft.ServerID
	// address is where it was dialed. run and id are hello.Run and hello.Connection of its other side.
	address string
	run     string
	id      uint64
	call    atomic.Pointer[call] // nil while it is idle
}

// add returns a connection that is listed until it is closed. h is the greeting of its other side.
func (o *outbound) add(c net.Conn, address string, h hello) net.Conn {
	listed := &outboundConn{
		Conn: c, among: o, member: memberID(h.Node, h.Directory), address: address, run: h.Run, id: h.Connection,
	}
	o.conns.Store(listed, true)
	return listed
}

func (c *outboundConn) Close() error {
	c.among.conns.Delete(c)
	return c.Conn.Close()
}

// closeOutdated closes the connections to earlier runs of the member that has sent a greeting. If its machine has
// vanished, nothing else breaks them.
func (o *outbound) closeOutdated(h hello) {
	for key := range o.conns.Range {
		c, ok := key.(*outboundConn)
		if ok && c.member == memberID(h.Node, h.Directory) && c.run != h.Run {
			c.Close()
		}
	}
}

// replicator is a transport that reports a failure to replicate only when the follower answers heartbeats again. Raft
// doubles its pause with each failure, and would let a follower that was down wait 10 s for its entries.
type replicator struct {
	*campaigner
	node    *Node
	failing sync.Map // the raft.ServerID of each follower whose last message got no answer
}

func (r *replicator) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	isHeartbeat := req.PrevLogEntry == 0 && len(req.Entries) == 0
	send := r.sendLog
	if isHeartbeat {
		send = r.campaigner.AppendEntries
	}
	err := send(id, target, req, resp)
	if err == nil {
		r.failing.Delete(id)
		return nil
	}
	r.failing.Store(id, true)
	for !isHeartbeat && r.awaits(id, req.Term) {
		if !sleep(r.ctx, r.timeout/20) {
			break
		}
	}
	return err
}

// sendLog sends as many entries as the follower's link carries in time, and records the outcome for its health.
func (r *replicator) sendLog(
	id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	n := r.node
	running := n.ready.Load()
	if running == nil {
		return errors.New("the node is starting") // raft tries again
	}
	end := logEnd{index: running.LastIndex(), at: time.Now()}
	wasTrimmed := n.batches.trim(id, req)
	err := r.campaigner.AppendEntries(id, target, req, resp)
	isStored := err == nil && resp.Success
	n.replicas.record(id, req, end, isStored)
	switch took := time.Since(end.at); {
	case !isStored || took > n.cfg.Timeouts.Heartbeat:
		n.batches.reset(id)
	case wasTrimmed && took < n.cfg.Timeouts.Heartbeat/2:
		n.batches.grow(id)
	}
	return err
}

// awaits reports whether raft still sends heartbeats of a term to a follower, and gets no answer.
func (r *replicator) awaits(id raft.ServerID, term uint64) bool {
	if _, fails := r.failing.Load(id); !fails || r.node.ready.Load() == nil {
		return false
	}
	isMember := slices.ContainsFunc(r.node.servers(), func(s raft.Server) bool { return s.ID == id })
	return isMember && r.node.Leads(term)
}
