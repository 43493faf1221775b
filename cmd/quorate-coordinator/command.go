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
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds"
)

// whatToDo follows each error in the settings.
const whatToDo = "See quorate-coordinator --help. `quorate-coordinator config show --origin` says where each setting comes from."

// options are the settings of a node. defaults returns their default values.
type options struct {
	Node           string           `key:"node" usage:"name of this node; never changes"`
	DataDir        string           `key:"data_dir" usage:"directory for log and snapshots; each node needs its own"`
	InitialCluster string           `key:"initial_cluster" usage:"the nodes of a new cluster as NODE=HOST:PORT,… with their raft addresses, the same on all of them; a node that comes later finds the cluster by it"`
	Regions        map[string]int64 `key:"regions" usage:"regions of a new cluster with their weights, as us=1,eu=1; the same on all nodes; use quoratectl regions to change them later"`
	ClusterVersion int              `key:"cluster_version" usage:"version of a new cluster, the same on all nodes; 1 admits agents of release 0.1.0; use quoratectl cluster upgrade to raise it later (default: the newest, or that of the backup)"`
	Restore        string           `key:"restore" usage:"backup of a lost cluster, from quoratectl cluster backup; a new cluster goes on in its place; all of its nodes need the file"`
	RestoreMaxMiB  int              `key:"restore_max_mib" usage:"largest backup that is read, in MiB without compression"`
	RestoreWait    bool             `key:"restore_wait" usage:"a new node waits for the file in restore; the command receive writes it"`
	Rules          string           `key:"rules" usage:"where the rules come from: a directory of documents (*.yaml, *.json), or xDS servers like Envoy Gateway as xds://HOST:PORT?certs=DIR,…; empty: use quoratectl rules apply"`
	Dialect        string           `key:"dialect" usage:"dialect of the documents in rules that name none: quorate, or envoyproxy to count as envoyproxy/ratelimit does (default: quorate for a directory, envoyproxy for xDS servers)"`
	MergeDomains   bool             `key:"merge_domains" usage:"join the documents of the directory that have the same domain, as merge: true in each does"`
	RulesShared    bool             `key:"rules_shared" usage:"all nodes have the same directory of rules, like a ConfigMap: then it counts also if it has changed while they did not run"`

	LocalFirstKeys int `key:"local_first_keys" usage:"keys of local-first rates that the leader remembers, 46 bytes each"`

	RaftAddr      string   `key:"raft_addr" usage:"address to listen on for the other nodes"`
	RaftAdvertise string   `key:"raft_advertise" usage:"address at which the other nodes reach this one (default: the one in initial_cluster, or raft_addr)"`
	GRPCAddr      string   `key:"grpc_addr" usage:"address to listen on for agents and quoratectl"`
	GRPCAdvertise string   `key:"grpc_advertise" usage:"address at which agents reach this node (default: grpc_addr, with the host of raft_advertise if it has none)"`
	AdminAddr     string   `key:"admin_addr" usage:"address of metrics, health and pprof, without authentication; :7680 lets everybody in who reaches this machine; empty for none"`
	AdminHosts    []string `key:"admin_hosts" usage:"DNS names by which admin_addr is reached, as a.example.com,*.example.net; IP addresses, localhost and names of services (*.svc, *.local, *.internal) need no entry"`
	APIAddr       string   `key:"api_addr" usage:"address of the HTTP API for billing systems, like :7690; without TLS it listens on loopback only; empty for none"`
	Reflection    bool     `key:"reflection" usage:"let gRPC tools list the services"`

	WebhookURL    string `key:"webhook_url" secret:"url" usage:"address that gets the events of customers; the same on all nodes"`
	WebhookSecret string `key:"webhook_secret" secret:"true" usage:"secret that signs these events, as whsec_ and base64 (Standard Webhooks); give two with a space between while it changes"`

	WebhookEvents []string `key:"webhook_events" usage:"types of events that the webhook gets; without it, all"`

	Cert string `key:"tls_cert" usage:"PEM file with this node's certificate, made by quoratectl certs issue; turns TLS on, for nodes, agents and quoratectl"`
	Key  string `key:"tls_key" usage:"PEM file with the key of that certificate"`
	CA   string `key:"tls_ca" usage:"PEM file with the CA that has signed the certificates of all nodes, agents and operators"`

	Deprecated deprecatedTLS

	Heartbeat time.Duration `key:"raft_heartbeat" usage:"how long a follower waits for the leader before an election; with more than 2s, leases can expire meanwhile"`
	Apply     time.Duration `key:"raft_apply" usage:"how long a change may take before its outcome counts as unknown"`
	Stall     time.Duration `key:"raft_stall" usage:"stop the node if a disk write or a commit takes longer (default: 5 times raft_heartbeat, at least 10s)"`
	Drain     time.Duration `key:"drain" usage:"how long each step of a shutdown may take"`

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
		"quorate-coordinator is one node of the coordinator. Start three of them with the\n"+
			"same --initial-cluster. When all are running, they elect a leader. Give agents and\n"+
			"quoratectl the gRPC addresses of all nodes.\n\n"+
			"A node with an empty data directory that is started later waits until you admit it\n"+
			"with quoratectl cluster add, or cluster replace in place of a node that is lost.\n\n"+
			"A node is ready (/readyz) when it knows a leader. With --rules the cluster must also\n"+
			"have rules, and until then agents are not ready either. If the first rules have a\n"+
			"mistake or do not come, /readyz, the log and quoratectl doctor say why.")
	root.Example = "  quorate-coordinator --node c1 --data-dir /var/lib/quorate --initial-cluster c1=c1:7601,c2=c2:7601,c3=c3:7601 --regions us=1,eu=1\n" +
		"  QUORATE_NODE=c1 quorate-coordinator --config coordinator.yaml"
	s := settings.New(&o)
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
	for _, w := range warnings {
		log.Warn(w)
	}
	if !o.awaitBackup(ctx, log) {
		return nil
	}
	n, err := o.node(log)
	if err != nil {
		return err
	}
	if err := n.Run(ctx); err != nil {
		return cli.Fail(cli.Unavailable, fmt.Errorf("run coordinator node: %w", err), "")
	}
	return nil
}

// node makes a node with these settings. It does not run yet.
func (o options) node(log *slog.Logger) (*coordinator.Node, error) {
	files := tlsfiles.New(log)
	cfg, err := o.config(files, log)
	if err != nil {
		return nil, cli.Fail(cli.Usage, err, whatToDo)
	}
	if open := tlsfiles.Exposed(o.Deprecated.uncovered(o.RaftAddr, o.GRPCAddr)...); cfg.ServerTLS == nil && len(open) > 0 {
		log.Warn("there is no TLS: whoever reaches these addresses can change all limits. "+
			"Use certificates (quoratectl certs init), or listen on 127.0.0.1 only", "addresses", open)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(files, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	cfg.Logger, cfg.Registerer, cfg.Version = log, registry, version.String()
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
		WebhookEvents: o.WebhookEvents, LocalFirstKeys: o.LocalFirstKeys,
	}
	if o.ClusterVersion < 0 || o.ClusterVersion > int(quota.NewestVersion) {
		err = errors.Join(err, fmt.Errorf("cluster-version: %d is unknown, give one from %d to %d", o.ClusterVersion, quota.FirstVersion, quota.NewestVersion))
	} else {
		cfg.ClusterVersion = quota.ClusterVersion(o.ClusterVersion)
	}
	source, wrong := o.ruleSource(files)
	cfg.Rules, cfg.Dialect, err = source, rules.Dialect(o.Dialect), errors.Join(err, wrong)
	err = errors.Join(err, o.Deprecated.secure(&cfg, files))
	cfg.Restore, wrong = o.backup(log)
	err = errors.Join(err, wrong)
	return cfg, errors.Join(err, cfg.Validate())
}

// ruleSource returns the source that --rules names, nil for "".
func (o options) ruleSource(files *tlsfiles.Store) (coordinator.RuleSource, error) {
	switch {
	case o.Rules != "" && !strings.HasPrefix(o.Rules, xds.Scheme):
		return rulefiles.Dir{Path: o.Rules, Shared: o.RulesShared, MergeDomains: o.MergeDomains}, nil
	case o.MergeDomains:
		return nil, errors.New("merge-domains: it is for a directory in the setting `rules`; remove it, or give it to `quoratectl rules apply`")
	case o.Rules == "":
		return nil, nil
	}
	var servers []xds.Server
	for text := range strings.SplitSeq(o.Rules, ",") {
		s, err := xds.ParseServer(text)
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
