package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/revokedfile"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds"
)

// whatToDo follows each error in the settings.
const whatToDo = "See quorate-coordinator --help. `quorate-coordinator config show --origin` shows where each " +
	"setting comes from."

// options are the settings of a node. defaults returns their default values.
type options struct {
	Node           string           `key:"node" usage:"permanent name of this node"`
	DataDir        string           `key:"data_dir" usage:"directory for the Raft log and snapshots; each node needs its own"`
	InitialCluster string           `key:"initial_cluster" usage:"nodes that bootstrap a new cluster, with their Raft addresses, as NODE=HOST:PORT,…; the same on all of them; a node that joins later uses it to discover the cluster"`
	Regions        map[string]int64 `key:"regions" usage:"regions of a new cluster with their weights, as us=1,eu=1; the same on all nodes; use quoratectl regions to change them later"`
	ClusterVersion int              `key:"cluster_version" usage:"hold the cluster at this version, the same on all nodes, to keep the way back to the previous release (default: the newest, 24 hours after all processes support it)"`
	Restore        string           `key:"restore" usage:"backup file from quoratectl cluster backup, to restore a lost cluster into a new one; every node needs the file"`
	RestoreMaxMiB  int              `key:"restore_max_mib" usage:"maximum uncompressed size of a backup, in MiB"`
	RestoreWait    bool             `key:"restore_wait" usage:"make a new node wait until the restore file exists; the receive command writes it"`
	Rules          string           `key:"rules" usage:"source of the rules: a directory of documents (*.yaml, *.json), or xDS servers like Envoy Gateway as xds://HOST:PORT?certs=DIR,…; if empty, use quoratectl rules apply"`
	Dialect        string           `key:"dialect" usage:"dialect of rule documents that declare none: quorate, or envoyproxy to count as envoyproxy/ratelimit does (default: quorate for a directory, envoyproxy for xDS servers)"`
	MergeDomains   bool             `key:"merge_domains" usage:"merge documents with the same domain, as if each had merge: true"`
	RulesShared    bool             `key:"rules_shared" usage:"all nodes share the rules directory, as with a ConfigMap, so changes made while they were stopped are applied too"`

	LocalFirstKeys int `key:"local_first_keys" usage:"maximum number of keys of local-first rate limits that the leader tracks, 46 bytes each"`

	RaftAddr      string   `key:"raft_addr" usage:"listen address for Raft peers"`
	RaftAdvertise string   `key:"raft_advertise" usage:"address advertised to Raft peers (default: the one in initial_cluster, or raft_addr)"`
	GRPCAddr      string   `key:"grpc_addr" usage:"listen address for agents and quoratectl"`
	GRPCAdvertise string   `key:"grpc_advertise" usage:"address advertised to agents (default: grpc_addr, with the host of raft_advertise if it has none)"`
	AdminAddr     string   `key:"admin_addr" usage:"listen address for metrics, health checks and pprof; with :7680, other hosts get metrics and health checks; empty disables it"`
	AdminHosts    []string `key:"admin_hosts" usage:"host names that admin_addr accepts, like a.example.com,*.example.net; IP addresses, localhost and service names (*.svc, *.local, *.internal) are always accepted"`
	APIAddr       string   `key:"api_addr" usage:"listen address of the billing HTTP API, like :7690; loopback only without TLS; empty disables it"`
	Reflection    bool     `key:"reflection" usage:"enable gRPC server reflection"`

	WebhookURL    string `key:"webhook_url" secret:"url" usage:"URL of the webhook that receives billing events; the same on all nodes"`
	WebhookSecret string `key:"webhook_secret" secret:"true" usage:"webhook signing secret, as whsec_ and base64 (Standard Webhooks); to rotate it, give two separated by a space"`

	WebhookEvents []string `key:"webhook_events" usage:"event types to send to the webhook (default: all)"`

	Cert string `key:"tls_cert" usage:"PEM certificate of this node, from quoratectl certs issue; enables mTLS for peers, agents and quoratectl"`
	Key  string `key:"tls_key" usage:"PEM private key of that certificate"`
	CA   string `key:"tls_ca" usage:"PEM CA certificate that verifies all nodes, agents and operators"`

	Insecure bool `key:"insecure" usage:"serve raft_addr, grpc_addr and the console to other hosts without TLS, as in Compose or a service mesh; anyone who reaches them can change all limits"`

	Revoked string `key:"revoked_file" usage:"file of revoked identities (like operator/ann) or certificate serial numbers, one per line; reread without a restart"`

	Heartbeat time.Duration `key:"raft_heartbeat" usage:"heartbeat timeout, after which a follower starts a leader election; above 2s, leases can expire during a failover"`
	Apply     time.Duration `key:"raft_apply" usage:"commit timeout, after which the outcome of a change is unknown"`
	Stall     time.Duration `key:"raft_stall" usage:"stop the node if a disk write or a commit takes longer (default: 5 times raft_heartbeat, at least 10s)"`
	Drain     time.Duration `key:"drain" usage:"timeout for each step of a graceful shutdown"`

	Log logging.Options
}

func defaults() options {
	return options{
		RaftAddr: ":7601", GRPCAddr: ":7600", AdminAddr: "127.0.0.1:7680", Reflection: true, RestoreMaxMiB: 2048,
		Heartbeat: 2 * time.Second, Apply: 5 * time.Second, Drain: 5 * time.Second, Log: logging.Default(),
		LocalFirstKeys: planner.DefaultLocalFirstKeys,
	}
}

func command() *cobra.Command {
	o := defaults()
	root := cli.Root("quorate-coordinator", "Divide global rate limits among regions",
		"quorate-coordinator is one Raft node of the control plane. Start three with the\n"+
			"same --initial-cluster. When all are running, they elect a leader. Give agents and\n"+
			"quoratectl the gRPC addresses of all nodes.\n\n"+
			"A node with an empty data directory that is started later waits until you add it\n"+
			"with quoratectl cluster add, or with cluster replace if it replaces a lost node.\n\n"+
			"A node is ready (/readyz) when it knows a leader. With --rules the cluster must also\n"+
			"have rules, and until then agents are not ready either. If the first rules are\n"+
			"invalid or missing, /readyz, the log and quoratectl doctor say why.")
	root.Example = "  quorate-coordinator --node c1 --data-dir /var/lib/quorate \\\n" +
		"    --initial-cluster c1=c1:7601,c2=c2:7601,c3=c3:7601 --regions us=1,eu=1 \\\n" +
		"    --tls-cert certs/coordinator-c1.crt --tls-key certs/coordinator-c1.key --tls-ca certs/ca.crt\n" +
		"  QUORATE_NODE=c1 quorate-coordinator --config coordinator.yaml"
	s := settings.New(&o)
	s.RefuseTLSVariables("raft_tls", "grpc_tls")
	s.Attach(root)
	root.RunE = func(c *cobra.Command, _ []string) error {
		if err := s.Load(); err != nil {
			return cli.Fail(cli.Usage, err, whatToDo)
		}
		return serve(c.Context(), o, s.Warnings(), c.ErrOrStderr())
	}
	root.AddCommand(recoverCommand(&o, s), receiveCommand(&o, s))
	return root
}

func serve(ctx context.Context, o options, warnings []string, stderr io.Writer) error {
	log, err := logging.New(stderr, o.Log)
	if err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	defer cli.LogHangups(log)()
	for _, w := range warnings {
		log.Warn(w)
	}
	if !o.awaitBackup(ctx, log) {
		return nil
	}
	revoked, err := revokedfile.Watch(ctx, o.Revoked, log)
	if err != nil {
		return cli.Fail(cli.Usage, err, whatToDo)
	}
	n, err := o.node(log, revoked)
	if err != nil {
		return err
	}
	if err := n.Run(ctx); err != nil {
		return cli.Fail(cli.Unavailable, fmt.Errorf("run coordinator node: %w", err), "")
	}
	return nil
}

// node makes a node with these settings. It does not run yet.
func (o options) node(log *slog.Logger, revoked *identity.Revocations) (*coordinator.Node, error) {
	files := tlsfiles.New(log)
	cfg, err := o.config(files, log)
	if err != nil {
		return nil, cli.Fail(cli.Usage, err, whatToDo)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(files, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	cfg.Logger, cfg.Registerer, cfg.Version = log, registry, version.String()
	cfg.AuditLogger = logging.Unfiltered(log)
	cfg.Revoked = revoked
	files.ReportCAsTo(revoked)
	n, err := coordinator.New(cfg)
	if err != nil {
		return nil, cli.Fail(cli.Usage, err, whatToDo)
	}
	return n, nil
}

// config turns the settings into the node's configuration and reads the TLS files. Its error
// lists all problems.
func (o options) config(files *tlsfiles.Store, log *slog.Logger) (coordinator.Config, error) {
	server, client, err := files.Mutual(tlsfiles.Files{Cert: o.Cert, Key: o.Key, CA: o.CA})
	cfg := coordinator.Config{
		Node: o.Node, DataDir: o.DataDir, InitialCluster: o.InitialCluster, Regions: o.Regions,
		RaftAddr: o.RaftAddr, RaftAdvertise: o.RaftAdvertise, GRPCAddr: o.GRPCAddr, GRPCAdvertise: o.GRPCAdvertise,
		AdminAddr: o.AdminAddr, AdminHosts: o.AdminHosts, Reflection: o.Reflection, ServerTLS: server, ClientTLS: client,
		RaftTimeouts: coordinator.RaftTimeouts{Heartbeat: o.Heartbeat, Apply: o.Apply, Stall: o.Stall, Transfer: o.Drain},
		Drain:        o.Drain,
		APIAddr:      o.APIAddr, WebhookURL: o.WebhookURL, WebhookSecret: o.WebhookSecret,
		WebhookEvents: o.WebhookEvents, LocalFirstKeys: o.LocalFirstKeys, Insecure: o.Insecure,
	}
	err = errors.Join(err, o.checkExposure())
	if o.ClusterVersion < 0 || o.ClusterVersion > int(quota.NewestVersion) {
		err = errors.Join(err, fmt.Errorf("cluster-version: %d is unknown; use a version from %d to %d", o.ClusterVersion,
			quota.OldestVersion, quota.NewestVersion))
	} else {
		cfg.ClusterVersion = quota.ClusterVersion(o.ClusterVersion)
	}
	source, wrong := o.ruleSource(files)
	cfg.Rules, cfg.Dialect, err = source, rules.Dialect(o.Dialect), errors.Join(err, wrong)
	cfg.Restore, wrong = o.backup(log)
	err = errors.Join(err, wrong)
	return cfg, errors.Join(err, cfg.Validate())
}

// checkExposure refuses to serve other hosts without TLS, unless the operator has accepted that.
func (o options) checkExposure() error {
	open := tlsfiles.Exposed(o.RaftAddr, o.GRPCAddr)
	if o.Cert != "" || o.Insecure || len(open) == 0 {
		return nil
	}
	return fmt.Errorf("without TLS, anyone who can reach %s could change all limits; set tls_cert, tls_key and tls_ca "+
		"(quoratectl certs init), or set raft_addr and grpc_addr to 127.0.0.1:PORT. If a service mesh or a private "+
		"network protects these ports, set `insecure: true` (--insecure)", strings.Join(open, " or "))
}

// ruleSource returns the source that --rules names, nil for "".
func (o options) ruleSource(files *tlsfiles.Store) (coordinator.RuleSource, error) {
	switch {
	case o.Rules != "" && !strings.HasPrefix(o.Rules, xds.Scheme):
		return rulefiles.Dir{Path: o.Rules, Shared: o.RulesShared, MergeDomains: o.MergeDomains}, nil
	case o.MergeDomains:
		return nil, errors.New("merge-domains: applies only when `rules` is a directory; remove it, " +
			"or pass it to `quoratectl rules apply`")
	case o.Rules == "":
		return nil, nil
	}
	var servers []xds.Server
	for text := range strings.SplitSeq(o.Rules, ",") {
		s, err := xds.ParseServer(text)
		if err != nil && strings.Contains(o.Rules, "@") { // err would quote a password
			return nil, errors.New("rules: invalid xDS server URL; use xds://HOST:PORT, without a user or password")
		}
		if err == nil && s.Certs != "" {
			s.TLS, err = files.Client(tlsfiles.Files{
				Cert: filepath.Join(s.Certs, "tls.crt"), Key: filepath.Join(s.Certs, "tls.key"), CA: filepath.Join(s.Certs, "ca.crt"),
			})
		}
		if err != nil {
			return nil, fmt.Errorf("rules: %w", err)
		}
		servers = append(servers, s)
	}
	return xds.New(servers...), nil
}
