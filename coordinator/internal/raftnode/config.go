package raftnode

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/identity"
)

// Config describes one node.
type Config struct {
	// Node is this node's name. It must never change.
	Node string
	// DataDir holds the log, the snapshots and the identity. It belongs to one node.
	DataDir string
	// Bind is the TCP address to listen on.
	Bind string
	// Advertise is the address that others dial; default is Node's address in InitialCluster. If it
	// changes, the node tells the others.
	Advertise string
	// InitialCluster has the nodes of a new cluster, the same list on all of them. A node that comes
	// later finds the cluster by it. A member needs it only if all nodes get new addresses at once.
	InitialCluster []Server
	// Founding says in a few words with what the first leader begins a new cluster. Any node can be that one, so all
	// of them must say the same.
	Founding string
	// Missing, if not nil, is called with the nodes for which a new cluster waits, each time this node has asked them.
	Missing func(nodes []string)
	// DiskProblem, if not nil, is called with the reason while Open waits for disk space, and with "" afterwards.
	DiskProblem func(problem string)
	Timeouts    Timeouts
	// Priority, if not nil, says how much better this node would lead than the leader: usually 0, and less if it is
	// unfit. A leader that steps down chooses the follower with the highest.
	Priority func() int

	// ServerTLS and ClientTLS, both or neither, make all connections mutual TLS. A node's certificate
	// must name the node, see package identity.
	ServerTLS, ClientTLS *tls.Config
	// Revoked lists the certificates of nodes that are refused, also on open connections.
	Revoked *identity.Revocations
	// Dial opens a connection to another node. The default uses TCP and resolves the name at
	// each call.
	Dial func(network, address string, timeout time.Duration) (net.Conn, error)
	// Listen opens Bind; default is net.Listen. Together with Dial it can replace TCP.
	Listen func(network, address string) (net.Listener, error)

	// FSM is the replicated state machine.
	FSM raft.FSM
	// CheckEntry, if not nil, returns an error for a damaged entry of the FSM: see ErrDamaged.
	CheckEntry func(entry []byte) error
	// Cluster returns the cluster id in the replicated state, "" if it has none yet.
	Cluster func() string
	// Protocol is the newest cluster version that this node knows, and Version returns the one in the replicated
	// state. A node whose protocol is below the version takes no part. Zero and nil mean 1.
	Protocol uint32
	Version  func() uint32
	// SnapshotThreshold is the number of entries after which a snapshot is taken. By default it takes 4096, which
	// must also be as large as the last snapshot, unless that is an hour old.
	SnapshotThreshold uint64
	// SnapshotInterval is how often the node checks this. Default 1 min.
	SnapshotInterval time.Duration
	// SnapshotBytes is the size of the entries after which a snapshot is taken at once, however few they are. Default 256 MiB.
	SnapshotBytes int64

	Logger *slog.Logger
}

// Server is one member of the initial cluster.
type Server struct{ Node, Address string }

// Timeouts are the durations of a node. Zero means the default.
type Timeouts struct {
	// Heartbeat is how long a follower waits for its leader before it starts an election.
	// Heartbeats can wait for disk writes. Default 2 s, also across regions: with more, leases can expire
	// during an election.
	Heartbeat time.Duration
	// Election is how long a candidate waits before it tries again. Default Heartbeat.
	Election time.Duration
	// LeaderLease is how long a leader goes on without answers of a quorum; at most Heartbeat.
	// Default Heartbeat. Safety does not depend on it: see Verify.
	LeaderLease time.Duration
	// Commit is how long a leader waits for another message before it sends followers the new
	// commit index alone. It repeats that message while it is idle. Default a tenth of Heartbeat, at least 50 ms.
	Commit time.Duration
	// Apply is how long a proposal or a check may take before its outcome counts
	// as unknown. Default 5 s.
	Apply time.Duration
	// Stall is how long one disk write, or one proposal of a node that still leads, may take.
	// After that the node stops. Default 5 times Heartbeat, at least 10 s.
	Stall time.Duration
	// Transfer bounds the transfer of leadership at shutdown, and then the shutdown of raft.
	// Default 5 s.
	Transfer time.Duration
}

// WithDefaults returns t with the defaults in place of zeros.
func (t Timeouts) WithDefaults() Timeouts {
	or := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	or(&t.Heartbeat, 2*time.Second)
	or(&t.Election, t.Heartbeat)
	or(&t.LeaderLease, t.Heartbeat)
	or(&t.Commit, max(t.Heartbeat/10, 50*time.Millisecond))
	or(&t.Apply, 5*time.Second)
	or(&t.Stall, max(5*t.Heartbeat, 10*time.Second))
	or(&t.Transfer, 5*time.Second)
	return t
}

// Validate returns all problems of t, joined.
func (t Timeouts) Validate() error {
	t = t.WithDefaults()
	var problems []error
	for _, d := range []struct {
		name string
		d    time.Duration
	}{
		{"heartbeat", t.Heartbeat}, {"election", t.Election}, {"leader-lease", t.LeaderLease},
		{"commit", t.Commit}, {"apply", t.Apply}, {"stall", t.Stall}, {"transfer", t.Transfer},
	} {
		if d.d < 5*time.Millisecond {
			problems = append(problems, fmt.Errorf("%s timeout: %s is below 5ms", d.name, d.d))
		}
	}
	if t.LeaderLease > t.Heartbeat {
		problems = append(problems, fmt.Errorf("leader-lease timeout: %s is above the heartbeat timeout %s; "+
			"two nodes could lead at once", t.LeaderLease, t.Heartbeat))
	}
	if t.Election < t.Heartbeat {
		problems = append(problems, fmt.Errorf("election timeout: %s is below the heartbeat timeout %s", t.Election, t.Heartbeat))
	}
	return errors.Join(problems...)
}

// ErrCluster means that a list of nodes is invalid.
var ErrCluster = errors.New("invalid initial cluster")

// ParseCluster reads a list like "n1=host1:7601,n2=host2:7601,n3=host3:7601",
// and returns it sorted by node.
func ParseCluster(list string) ([]Server, error) {
	var out []Server
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrCluster}, args...)...))
	}
	for _, part := range strings.Split(list, ",") {
		node, addr, ok := strings.Cut(strings.TrimSpace(part), "=")
		if !ok || node == "" {
			bad("%q is not NODE=HOST:PORT", part)
			continue
		}
		if host, port, err := net.SplitHostPort(addr); err != nil || host == "" || port == "" || port == "0" {
			bad("address %q of node %s is not HOST:PORT", addr, node)
			continue
		}
		if slices.ContainsFunc(out, func(s Server) bool { return s.Node == node || s.Address == addr }) {
			bad("node %s or address %s is listed twice", node, addr)
			continue
		}
		out = append(out, Server{node, addr})
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	slices.SortFunc(out, func(a, b Server) int { return strings.Compare(a.Node, b.Node) })
	return out, nil
}

// clusterText returns a list of servers as text, sorted, so that lists can be compared.
func clusterText(servers []Server) string {
	parts := make([]string, 0, len(servers))
	for _, s := range servers {
		parts = append(parts, s.Node+"="+s.Address)
	}
	slices.Sort(parts)
	return strings.Join(parts, ",")
}

func (c Config) withDefaults() (Config, error) {
	c.Timeouts = c.Timeouts.WithDefaults()
	if err := c.Timeouts.Validate(); err != nil {
		return c, err
	}
	if i := slices.IndexFunc(c.InitialCluster, func(s Server) bool { return s.Node == c.Node }); i >= 0 && c.Advertise == "" {
		c.Advertise = c.InitialCluster[i].Address
	}
	switch {
	case c.Node == "" || strings.ContainsAny(c.Node, "/@"):
		return c, fmt.Errorf("%w: %q is not a valid node name: it needs at least one character, and no / or @", ErrCluster,
			c.Node)
	case c.Advertise == "":
		return c, fmt.Errorf("%w: node %q is not in the list %q, so specify the address at which the others reach it",
			ErrCluster, c.Node, clusterText(c.InitialCluster))
	}
	if (c.ServerTLS == nil) != (c.ClientTLS == nil) {
		return c, errors.New("raft TLS needs both a server and a client configuration")
	}
	if c.SnapshotThreshold == 0 {
		c.SnapshotThreshold = 4096
	}
	if c.SnapshotBytes <= 0 {
		c.SnapshotBytes = 256 << 20
	}
	if c.SnapshotInterval == 0 {
		c.SnapshotInterval = time.Minute
	}
	if c.Cluster == nil {
		c.Cluster = func() string { return "" }
	}
	if c.Dial == nil {
		c.Dial = dialTCP
	}
	if c.Listen == nil {
		c.Listen = net.Listen
	}
	if c.Priority == nil {
		c.Priority = func() int { return 0 }
	}
	if c.Missing == nil {
		c.Missing = func([]string) {}
	}
	if c.DiskProblem == nil {
		c.DiskProblem = func(string) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c, nil
}
