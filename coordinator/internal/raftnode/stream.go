package raftnode

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/identity"
)

// helloTimeout bounds the greetings and the TLS handshake of one connection.
const helloTimeout = 5 * time.Second

// maxGreeting bounds the connections that have not finished their greetings, so that strangers
// cannot use up the memory.
const maxGreeting = 64

// greetings has the connections that have not finished their greetings, the oldest first.
type greetings struct {
	mu   sync.Mutex
	open []net.Conn
}

// enter adds a connection. If there are too many, it closes the oldest one: nodes greet at once, and strangers
// may say nothing for long.
func (g *greetings) enter(c net.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.open) >= maxGreeting {
		g.open[0].Close()
		g.open = g.open[1:]
	}
	g.open = append(g.open, c)
}

func (g *greetings) leave(c net.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open = slices.DeleteFunc(g.open, func(o net.Conn) bool { return o == c })
}

// otherDirectory is the answer to a node that has lost its data directory in the middle of the first
// start.
const otherDirectory = "node %s remembers another data directory of node %[2]s, " +
	"from the first start of this cluster, which has not completed. " +
	"Start %[2]s with its original directory, or start over with empty directories for all nodes: " +
	"the cluster has no data yet"

// stream implements raft.StreamLayer with TCP, optional mutual TLS, and a greeting that keeps
// clusters apart. It resolves names at each dial.
type stream struct {
	cfg         Config
	directories *directories
	imported    *imported
	listener    net.Listener
	run         string // see hello
	outbound    outbound
	inbound     inbound
	// answer completes the answer to a question of another node.
	answer func(question hello, answer *hello)

	accepted     chan net.Conn
	ctx          context.Context // ends with Close
	cancel       context.CancelFunc
	wg           sync.WaitGroup // the accept loop and the greetings
	refusedHosts sync.Map       // addresses whose refusal has been logged
	isDropped    atomic.Bool    // another node has answered that a recovery has dropped this one
}

func newStream(cfg Config, d *directories, answer func(hello, *hello)) (*stream, error) {
	imported, err := openImported(d.store)
	if err != nil {
		return nil, err
	}
	l, err := cfg.Listen("tcp", cfg.Bind)
	if err != nil {
		return nil, fmt.Errorf("listen for raft: %w", err)
	}
	s := &stream{cfg: cfg, directories: d, imported: imported, listener: l, answer: answer, accepted: make(chan net.Conn)}
	s.run = rand.Text()
	s.inbound.byID = map[uint64]*receivingConn{}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.wg.Add(1)
	go s.acceptAll() // until Close
	return s, nil
}

func (s *stream) acceptAll() {
	defer s.wg.Done()
	var greeting greetings
	for {
		c, err := s.listener.Accept()
		if err != nil {
			select {
			case <-s.ctx.Done():
				return
			case <-time.After(50 * time.Millisecond): // for example, out of file descriptors
				continue
			}
		}
		greeting.enter(c)
		s.wg.Add(1)
		go func() {
			defer s.wg.Done()
			// At its shutdown, raft goes on reading from idle connections. So Close must close
			// them.
			raw := c
			stop := context.AfterFunc(s.ctx, func() { raw.Close() })
			c, err := s.greet(&streamConn{c, stop})
			greeting.leave(raw)
			if err != nil {
				s.logRefusal(c, err)
				c.Close()
			} else if c != nil {
				select {
				case s.accepted <- c:
				case <-s.ctx.Done():
					c.Close()
				}
			}
		}()
	}
}

// logRefusal logs only the first refusal of each address, because a stranger may try for ever.
func (s *stream) logRefusal(c net.Conn, err error) {
	host, _, _ := net.SplitHostPort(c.RemoteAddr().String())
	if _, seen := s.refusedHosts.LoadOrStore(host, true); !seen {
		s.cfg.Logger.Warn("connection to the raft port refused", slog.String("from", host), slog.Any("error", err))
	}
}

// greet answers the greeting of a new connection. It returns the connection if raft should use it,
// and nil if the dialer only had a question. On an error it returns the connection to close.
func (s *stream) greet(c net.Conn) (net.Conn, error) {
	c.SetDeadline(time.Now().Add(helloTimeout))
	var peer *tls.Conn
	if s.cfg.ServerTLS != nil {
		peer = tls.Server(c, s.cfg.ServerTLS)
		if err := peer.Handshake(); err != nil {
			return c, fmt.Errorf("TLS handshake: %w", err)
		}
		c = s.cfg.Revoked.GuardConn(peer, identity.Chain(peer.ConnectionState()))
	}
	h, err := readHello(c)
	if err != nil {
		return c, err
	}
	mine := hello{Node: s.cfg.Node, Directory: s.directories.own, Cluster: s.cfg.Cluster(), Members: clusterText(s.cfg.InitialCluster), Founding: s.cfg.Founding}
	mine.Run = s.run
	mine.Compresses = h.Compresses
	mine.Protocol, mine.Import = s.cfg.Protocol, s.imported.position()
	mine.Dropped = s.directories.dropped.list()
	if mine.Refused = s.objection(h, mine, peer); mine.Refused == "" && h.Purpose != purposeRaft {
		s.outbound.closeOutdated(h)
		mine.Busy = s.inbound.busy(h.About)
		s.answer(h, &mine) // also for a node that is too old, so that Add can say why it is not admitted
	}
	mine.Refused = cmp.Or(mine.Refused, s.cfg.tooOld(h.Node, h.Protocol))
	if mine.You == newcomer {
		same, err := s.directories.same(h.Node, h.Directory, h.Purpose == purposeJoin)
		if err != nil {
			return c, err
		}
		if !same {
			mine.Refused = fmt.Sprintf(otherDirectory, mine.Node, h.Node)
		}
	}
	if h.Purpose == purposeRaft {
		c, mine.Connection = s.inbound.add(c, max(5*s.cfg.Timeouts.Heartbeat, minSenderSilence))
	}
	if err := writeHello(c, mine); err != nil {
		return c, err
	}
	switch {
	case mine.Refused != "":
		return c, errors.New(mine.Refused)
	case h.Purpose == purposeImport:
		if err := s.imported.send(c); err != nil {
			return c, fmt.Errorf("send the import: %w", err)
		}
		fallthrough
	case h.Purpose != purposeRaft:
		c.Close()
		return nil, nil
	}
	c.SetDeadline(time.Time{})
	if h.Compresses {
		c = decompressing(c)
	}
	return c, s.directories.dropped.add(h.Dropped)
}

// objection returns why this node refuses the dialer, "" if it does not.
func (s *stream) objection(h, mine hello, peer *tls.Conn) string {
	if h.Purpose != purposeRaft && h.Purpose != purposeAsk && h.Purpose != purposeJoin && h.Purpose != purposeImport {
		return fmt.Sprintf("unknown purpose %q", h.Purpose)
	}
	if h.Cluster != "" && mine.Cluster != "" && h.Cluster != mine.Cluster {
		return fmt.Sprintf("node %s belongs to cluster %s, node %s to cluster %s: two clusters have been given the same addresses",
			h.Node, h.Cluster, mine.Node, mine.Cluster)
	}
	if h.Purpose == purposeRaft && s.directories.dropped.has(h) {
		return fmt.Sprintf("a recovery has dropped node %s: stop it, and empty its data directory", h.Node)
	}
	if own := string(memberID(mine.Node, mine.Directory)); h.Purpose == purposeRaft && h.For != own {
		return fmt.Sprintf("this is not member %s, but %s", h.For, own)
	}
	if peer != nil {
		return s.impostor(h.Node, peer.ConnectionState())
	}
	return ""
}

// impostor returns why a certificate is not that of a node, "" if it is.
func (s *stream) impostor(node string, state tls.ConnectionState) string {
	own, err := identity.Own(s.cfg.ServerTLS)
	if err != nil {
		return fmt.Sprintf("node %s does not know its own trust domain: %v", s.cfg.Node, err)
	}
	id, err := identity.Peer(state, own.Domain)
	if err != nil {
		return err.Error()
	}
	if id.Role != identity.Coordinator || id.Name != node {
		return fmt.Sprintf("the certificate of coordinator %s belongs to %s", node, id)
	}
	return ""
}

// Dial implements raft.StreamLayer. If all nodes have new addresses at once, there is no leader that could tell
// the others. So if a member is not at its address, Dial also tries the one in the initial cluster.
func (s *stream) Dial(member raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	id, address := splitAddress(member)
	mine := hello{Purpose: purposeRaft, For: string(id), Compresses: true}
	c, _, err := s.dial(address, mine, timeout)
	i := slices.IndexFunc(s.cfg.InitialCluster, func(m Server) bool { return m.Node == nodeOf(id) })
	if err != nil && i >= 0 && s.cfg.InitialCluster[i].Address != address {
		if moved, _, away := s.dial(s.cfg.InitialCluster[i].Address, mine, timeout); away == nil {
			return moved, nil
		}
	}
	return c, err
}

// ask returns the greeting of the node at address.
func (s *stream) ask(address, purpose string, timeout time.Duration) (hello, error) {
	c, h, err := s.dial(address, hello{Purpose: purpose}, timeout)
	if err == nil {
		c.Close()
	}
	return h, err
}

// dial greets the node at address with mine, and returns its answer.
func (s *stream) dial(address string, mine hello, timeout time.Duration) (net.Conn, hello, error) {
	c, err := s.open(address, min(timeout, dialTimeout))
	if err != nil {
		return nil, hello{}, fmt.Errorf("dial node at %s: %w", address, err)
	}
	c.SetDeadline(time.Now().Add(min(timeout, helloTimeout)))
	fail := func(err error) (net.Conn, hello, error) {
		c.Close()
		return nil, hello{}, fmt.Errorf("dial node at %s: %w", address, err)
	}
	if s.cfg.ClientTLS != nil {
		conf := s.cfg.ClientTLS.Clone()
		if conf.ServerName == "" {
			conf.ServerName, _, _ = net.SplitHostPort(address)
		}
		t := tls.Client(c, conf)
		if err := t.Handshake(); err != nil {
			return fail(fmt.Errorf("TLS handshake: %w", err))
		}
		c = s.cfg.Revoked.GuardConn(t, identity.Chain(t.ConnectionState()))
	}
	mine.Node, mine.Directory, mine.Address, mine.Cluster = s.cfg.Node, s.directories.own, s.cfg.Advertise, s.cfg.Cluster()
	mine.Protocol = s.cfg.Protocol
	mine.Run = s.run
	mine.Dropped = s.directories.dropped.list()
	if err := writeHello(c, mine); err != nil {
		return fail(err)
	}
	h, err := readHello(c)
	if err != nil {
		return fail(err)
	}
	if mine.isFrom(h.Dropped) {
		s.isDropped.Store(true)
	}
	if h.Refused != "" {
		return fail(fmt.Errorf("%w: %s", ErrRefused, h.Refused))
	}
	if why := s.cfg.tooOld(h.Node, h.Protocol); why != "" && mine.Purpose == purposeRaft {
		return fail(errors.New(why))
	}
	c.SetDeadline(time.Time{})
	if mine.Purpose == purposeRaft {
		c = &sendingConn{Conn: c}
	}
	if h.Compresses {
		c = compressing(c)
	}
	return s.outbound.add(c, address, h), h, nil
}

// open opens a connection that is closed with the stream. At its shutdown, raft waits for answers of
// other nodes, and a node that is cut off must stop in time.
func (s *stream) open(address string, timeout time.Duration) (net.Conn, error) {
	type outcome struct {
		c   net.Conn
		err error
	}
	done := make(chan outcome, 1)
	go func() { // ends after timeout
		c, err := s.cfg.Dial("tcp", address, timeout)
		if err == nil {
			raw := c // c changes in the next line
			c = &streamConn{raw, context.AfterFunc(s.ctx, func() { raw.Close() })}
		}
		done <- outcome{c, err}
	}()
	select {
	case o := <-done:
		return o.c, o.err
	case <-s.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Accept implements net.Listener.
func (s *stream) Accept() (net.Conn, error) {
	select {
	case c := <-s.accepted:
		return c, nil
	case <-s.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It closes all connections, and waits until all greetings have
// ended.
func (s *stream) Close() error {
	s.cancel()
	s.listener.Close()
	s.wg.Wait()
	return nil
}

// streamConn is a connection that is closed with the stream.
type streamConn struct {
	net.Conn
	stop func() bool
}

func (c *streamConn) Close() error {
	c.stop()
	return c.Conn.Close()
}

// Addr implements net.Listener: the address of this member.
func (s *stream) Addr() net.Addr {
	return advertised(memberAddress(memberID(s.cfg.Node, s.directories.own), s.cfg.Advertise))
}

type advertised string

func (advertised) Network() string  { return "tcp" }
func (a advertised) String() string { return string(a) }
