package coordinator

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// RaftTimeouts are the durations of Raft and of proposals; see raftnode.
type RaftTimeouts = raftnode.Timeouts

// Config describes one node. Node, DataDir, RaftAddr, GRPCAddr and
// InitialCluster are required.
type Config struct {
	// Node is this node's name. It never changes.
	Node string
	// DataDir holds log and snapshots. It belongs to one node.
	DataDir string
	// RaftAddr and GRPCAddr are where the node listens; AdminAddr may be empty.
	RaftAddr, GRPCAddr, AdminAddr string
	// AdminHosts are further names by which AdminAddr is reached: see adminport.Guard.
	AdminHosts []string
	// APIAddr, when set, is where the node serves the HTTP API for billing systems. Without TLS it must be a loopback address, and
	// one without a host is.
	APIAddr string
	// WebhookURL, when set, gets the events of customers while this node leads, so all nodes should have it. WebhookSecret signs them
	// as Standard Webhooks has it: whsec_ and base64, or several of these with spaces between.
	WebhookURL, WebhookSecret string
	// WebhookEvents are the types of events that the webhook gets, like "threshold.reached". Empty means all.
	WebhookEvents []string
	// RaftAdvertise is the address that other nodes dial. The default is Node's address in
	// InitialCluster, or RaftAddr if the node is not in that list.
	RaftAdvertise string
	// GRPCAdvertise is the address that agents dial when this node leads. Default is
	// GRPCAddr; if that has no host, the host of RaftAdvertise with the port of GRPCAddr.
	GRPCAdvertise string
	// InitialCluster is the list "n1=host:7601,n2=…" of a new cluster, the same on all nodes. A node
	// that comes later finds the cluster by it, and waits until somebody admits it.
	InitialCluster string
	// Regions has the initial weight of each region, the same on all nodes of a new cluster. Later it does not matter.
	Regions map[string]int64
	// ClusterVersion holds the cluster version: a new cluster begins with it, and the leader does not raise an older
	// one beyond it. All nodes need the same. Zero means the newest, and so does a value below quota.OldestVersion.
	ClusterVersion quota.ClusterVersion
	// Restore, when set, lets a new cluster go on in the place of a lost one, with the regions of the backup. All
	// nodes need it. Later it does not matter.
	Restore *backup.Backup
	// Rules, when set, is where the rules come from. Changes are applied at once, and operators
	// cannot apply rules. Rules with a mistake change nothing. Nodes and agents are not ready before the
	// cluster has rules.
	Rules RuleSource
	// Dialect is for the documents of Rules that name none, and is stored with them. If it is zero, those of xDS servers
	// have rules.DialectEnvoyproxy.
	Dialect rules.Dialect
	// WhyNoRules is for a program that applies the rules itself. If it is set, nodes and agents are not ready before the
	// cluster has rules, and give its error as the reason. It returns nil while it knows none.
	WhyNoRules func() error

	// ServerTLS is for RaftAddr and GRPCAddr, and ClientTLS for connections to other nodes; both or
	// neither. Both show a certificate that names this node, see package identity. ServerTLS must
	// verify the certificates of clients, which say what a client may do. Without TLS everybody may do
	// everything.
	ServerTLS, ClientTLS *tls.Config
	// Insecure serves the console on AdminAddr to other hosts, too. With ServerTLS that port has no console.
	Insecure bool
	// Revoked lists the certificates that all ports refuse, also on open connections. It needs ServerTLS.
	Revoked *identity.Revocations
	// AuditLogger gets the audit log: administrative changes and backups. The default is Logger.
	AuditLogger *slog.Logger
	// Reflection lets gRPC tools list the services.
	Reflection bool

	// LocalFirstKeys is how many keys of local-first rates the leader remembers. Default planner.DefaultLocalFirstKeys.
	LocalFirstKeys int
	// FollowClockJumps makes the node follow a jump of its wall clock at once, instead of after five minutes. It is for
	// development on laptops, whose monotonic clock stops while they sleep.
	FollowClockJumps bool
	// Development says that the cluster is not meant to survive a failure, as in tests and quorate-dev. It only keeps
	// `quoratectl doctor` from asking for more coordinators.
	Development bool

	// Timing has the times of the lease protocol. The agents must have the same. Zero means
	// quota.DefaultTiming().
	Timing       quota.Timing
	RaftTimeouts RaftTimeouts
	// Drain bounds each step of a shutdown. Default 5 s.
	Drain time.Duration
	// DialRaft, when set, opens the connections to other nodes. Tests use it to cut them.
	DialRaft func(network, address string, timeout time.Duration) (net.Conn, error)
	// Listen opens all ports of the node; default is net.Listen. Tests with virtual time
	// use it to replace TCP.
	Listen func(network, address string) (net.Listener, error)

	Logger *slog.Logger
	// Registerer takes the metrics. /metrics serves them if it is also a
	// prometheus.Gatherer. Nil means a new registry.
	Registerer prometheus.Registerer
	// Version is reported in quorate_build_info and in the status.
	Version string

	// upgradeDelay replaces the constant of that name in tests.
	upgradeDelay time.Duration
}

// ErrConfig means that a configuration cannot work; the text lists every problem.
var ErrConfig = errors.New("invalid coordinator configuration")

// Validate returns all problems of c, joined; each one names its setting. Settings with a
// default may be missing.
func (c Config) Validate() error {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrConfig}, args...)...))
	}
	for _, r := range []struct{ setting, value, hint string }{
		{"node", c.Node, "give this node a name"},
		{"data-dir", c.DataDir, "specify a directory that only this node uses"},
		{"raft-addr", c.RaftAddr, "specify the address to listen on for the other nodes, like :7601"},
		{"grpc-addr", c.GRPCAddr, "specify the address to listen on for agents, like :7600"},
		{"initial-cluster", c.InitialCluster, "list all nodes of the cluster as NODE=HOST:PORT,…"},
	} {
		if r.value == "" {
			bad("%s: missing, %s", r.setting, r.hint)
		}
	}
	c.validateAddresses(bad)
	if c.InitialCluster != "" {
		if _, err := raftnode.ParseCluster(c.InitialCluster); err != nil {
			bad("initial-cluster: %w", err)
		} else if host, _, _ := net.SplitHostPort(c.withDefaults().RaftAdvertise); c.Node != "" && unspecified(host) {
			bad("raft-advertise: missing, specify the address at which the others reach this node: "+
				"it is not in initial-cluster %q", c.InitialCluster)
		}
	}
	validateRegions("regions", c.Regions, bad)
	if c.Restore != nil {
		validateRegions("restore", c.Restore.Regions, bad)
	}
	c.validateVersion(bad)
	c.validateDialect(bad)
	if c.Restore != nil && len(problems) == 0 { // a new cluster must get all of it
		if err := errors.Join(ledger.New().Apply(1, ledger.Batch{Ops: c.founding()}).Errs...); err != nil {
			bad("restore: %w", err)
		}
	}
	if c.LocalFirstKeys < 0 {
		bad("local-first-keys: %d is negative; specify how many keys the leader may track", c.LocalFirstKeys)
	}
	if c.Timing != (quota.Timing{}) {
		if err := c.Timing.Validate(); err != nil {
			bad("timing: %w", err)
		}
	}
	if err := c.RaftTimeouts.Validate(); err != nil {
		bad("raft: %w", err)
	}
	c.validateTLS(bad)
	c.validateBilling(bad)
	if c.Drain < 0 {
		bad("drain: %s is negative", c.Drain)
	}
	return errors.Join(problems...)
}

func (c Config) validateVersion(bad func(string, ...any)) {
	if c.ClusterVersion > quota.NewestVersion {
		bad("cluster-version: %d is unknown; use a version from %d to %d",
			c.ClusterVersion, quota.OldestVersion, quota.NewestVersion)
	}
}

func (c Config) validateTLS(bad func(string, ...any)) {
	switch {
	case c.ServerTLS == nil && c.Revoked != nil:
		bad("revoked-file: requires certificates that name a role; set tls-cert, tls-key and tls-ca")
		return
	case c.ServerTLS == nil && c.ClientTLS == nil:
		return
	case c.ServerTLS == nil || c.ClientTLS == nil:
		bad("tls: certificate, key and CA are all required, because nodes authenticate to each other")
		return
	case c.ServerTLS.ClientAuth != tls.RequireAndVerifyClientCert:
		bad("tls: clients must present a certificate, which determines their role")
	}
	id, err := identity.Own(c.ServerTLS)
	if err != nil {
		bad("tls-cert: %w", err)
	} else if id.Role != identity.Coordinator || id.Name != c.Node {
		bad("tls-cert: the certificate belongs to %s, but this is coordinator %s", id, c.Node)
	}
}

func validateRegions(setting string, weights map[string]int64, bad func(string, ...any)) {
	for name, weight := range weights {
		if err := quota.CheckRegion(name); err != nil && setting == "regions" { // a backup has those that there were
			bad("%s: %w", setting, err)
		}
		if weight < 0 || weight > quota.MaxWeight {
			bad("%s: weight %d of region %q is outside 0…%d", setting, weight, name, quota.MaxWeight)
		}
	}
}

func (c Config) validateAddresses(bad func(string, ...any)) {
	for _, a := range []struct {
		setting, addr string
		dialed        bool
	}{
		{"raft-addr", c.RaftAddr, false}, {"grpc-addr", c.GRPCAddr, false}, {"admin-addr", c.AdminAddr, false},
		{"raft-advertise", c.RaftAdvertise, true}, {"grpc-advertise", c.GRPCAdvertise, true},
	} {
		if a.addr == "" {
			continue
		}
		host, port, err := net.SplitHostPort(a.addr)
		switch {
		case err != nil || port == "":
			bad("%s: %q is not HOST:PORT or :PORT", a.setting, a.addr)
		case a.dialed && (host == "" || port == "0"):
			bad("%s: %q is not an address that other nodes can dial; use HOST:PORT", a.setting, a.addr)
		}
	}
}

// unspecified reports whether a host stands for all addresses of a machine, so that others cannot dial it.
func unspecified(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}

// withDefaults returns c with the defaults in place of missing settings.
func (c Config) withDefaults() Config {
	servers, _ := raftnode.ParseCluster(c.InitialCluster)
	if c.RaftAdvertise == "" {
		c.RaftAdvertise = c.RaftAddr
		if i := slices.IndexFunc(servers, func(s raftnode.Server) bool { return s.Node == c.Node }); i >= 0 {
			c.RaftAdvertise = servers[i].Address
		}
	}
	if c.GRPCAdvertise == "" {
		host, port, _ := net.SplitHostPort(c.GRPCAddr)
		if unspecified(host) {
			host, _, _ = net.SplitHostPort(c.RaftAdvertise)
		}
		c.GRPCAdvertise = net.JoinHostPort(host, port)
	}
	if c.Timing == (quota.Timing{}) {
		c.Timing = quota.DefaultTiming()
	}
	c.RaftTimeouts = c.RaftTimeouts.WithDefaults()
	if c.Drain == 0 {
		c.Drain = 5 * time.Second
	}
	if c.Listen == nil {
		c.Listen = net.Listen
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Registerer == nil {
		c.Registerer = prometheus.NewRegistry()
	}
	if c.Version == "" {
		c.Version = "unknown"
	}
	return c
}

// sharesOf returns the weights of regions, sorted by name.
func sharesOf(weights map[string]int64) quota.Shares {
	var out quota.Shares
	for name, weight := range weights {
		out = append(out, quota.Share{Region: name, Weight: weight})
	}
	slices.SortFunc(out, func(a, b quota.Share) int { return strings.Compare(a.Region, b.Region) })
	return out
}

// foundingVersion returns the version of a new cluster. A backup is restored at its own, and migrated afterwards.
func (c Config) foundingVersion() quota.ClusterVersion {
	if c.Restore != nil {
		return c.Restore.Version.OrFirst()
	}
	return c.highestVersion()
}

// founding returns the first operations of a new cluster.
func (c Config) founding() []ledger.Op { return c.foundingWith("from a backup") }

// foundingWith is founding with the message that the history has for the rules of c.Restore.
func (c Config) foundingWith(message string) []ledger.Op {
	b := c.Restore
	if b == nil {
		return []ledger.Op{ledger.Found{
			Cluster: rand.Text(), Shares: sharesOf(c.Regions), After: ledger.Numbers{}.Later(time.Now()), Version: c.foundingVersion(),
		}}
	}
	after := ledger.Numbers{Config: b.Config, Session: quota.SessionID(b.Session)}.Later(time.Now())
	ops := []ledger.Op{ledger.Found{
		Cluster: b.Cluster, Shares: sharesOf(b.Regions), After: after, Version: c.foundingVersion(),
	}}
	if len(b.Rules) > 0 {
		op := ledger.SetRules{Sources: b.Sources(), Origin: c.origin(message, "all rules")}
		if restoresGenerations(c.foundingVersion()) {
			op.Restored = b.RestoredGenerations(after.Config)
		}
		ops = append(ops, op)
	}
	if len(b.Limits) > 0 {
		ops = append(ops, ledger.SetLimits{Set: b.KeyLimits()})
	}
	return ops
}

// foundingText says with what this node would begin a new cluster. Nodes compare it.
func (c Config) foundingText() string {
	return fmt.Sprintf("%s at --cluster-version %d", c.foundingContent(), c.foundingVersion())
}

func (c Config) foundingContent() string {
	if c.Restore != nil {
		return fmt.Sprintf("a backup of cluster %s (%.4x)", c.Restore.Cluster, fingerprint(c.Restore))
	}
	var regions []string
	for _, s := range sharesOf(c.Regions) {
		regions = append(regions, fmt.Sprintf("%s=%d", s.Region, s.Weight))
	}
	return "the regions [" + strings.Join(regions, ",") + "]"
}

// origin is that of an edit that the node makes by itself.
func (c Config) origin(message, change string) ledger.Origin {
	who := identity.ID{Role: identity.Coordinator, Name: c.Node}.Path()
	return ledger.Origin{Time: rpc.WallClock(), Who: who, Proven: true, Message: message, Change: change}
}
