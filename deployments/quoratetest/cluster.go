// Package quoratetest runs a coordinator and an agent for each region in this process.
// Use it in tests of applications, like httptest:
//
//	cluster, err := quoratetest.Start(ctx, quoratetest.Config{Rules: rules})
//	if err != nil {
//		t.Fatal(err)
//	}
//	defer cluster.Close()
//	resp, err := http.Get(cluster.Region("eu").URL + "/v1/check?domain=shop&api_key=k1")
//
// It is the production code with its default timing, but with other stores: the buckets
// are in memory, and the coordinator's log is in a temporary directory. So each cluster
// begins with full buckets and leaves no files. If a test needs only one region and no
// coordinator, regional.Open with package memory is faster.
//
// The command quorate-dev uses this package.
package quoratetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/memory"
)

// Config describes a Cluster. The zero value is the regions us and eu, on free ports of
// the loopback interface, without rules.
type Config struct {
	// Rules is the first rule document. Without rules, all requests are admitted until SetRules.
	Rules string
	// Documents are further first documents.
	Documents []quota.Source
	// WhyNoRules, if set, makes a cluster without first documents wait for some: until SetRules its agents are not ready,
	// and requests get the status 503. They give its error as the reason.
	WhyNoRules func() error
	// Regions are the regions, each with its own name. Default: us and eu.
	Regions []RegionConfig
	// CoordinatorAddr is the address of the coordinator for quoratectl and other agents.
	// Default: a free port.
	CoordinatorAddr string
	// APIAddr is the loopback address of the coordinator's HTTP API for billing systems. Default: a free port.
	APIAddr string
	// WebhookURL and WebhookSecret are those of coordinator.Config.
	WebhookURL, WebhookSecret string
	// WebhookEvents is that of coordinator.Config, too.
	WebhookEvents []string
	// TrustedProxies is the trusted_proxies of all agents: the load balancers before the gateways.
	TrustedProxies []string
	// Logger gets the log of coordinator and agents. Default: there is no log.
	Logger *slog.Logger
	// Version is the version that `quoratectl cluster status` shows.
	Version string
}

// RegionConfig describes a region. Empty addresses are free ports.
type RegionConfig struct {
	Name string
	// HTTPAddr is for /v1/check, and GRPCAddr for Envoy's rate limit service.
	HTTPAddr, GRPCAddr string
}

// Region is a running region.
type Region struct {
	Name string
	// URL is the HTTP address of the agent, like http://127.0.0.1:8080.
	URL string
	// GRPCAddr is the address of the agent for Envoy, as host:port.
	GRPCAddr string
	// Agent is the agent itself, for calls without a network and for the packages httplimit
	// and grpclimit. The cluster closes it.
	Agent *regional.Agent

	line  *line
	store *memory.Store
}

// Cut cuts the region off from the coordinator, or connects it again. Meanwhile it serves its own part of each
// limit.
func (r *Region) Cut(off bool) { r.line.set(off) }

// StopRedis lets the region's store answer nothing, like a Redis that is down, or answer again. Meanwhile the rules'
// on_store_failure decides.
func (r *Region) StopRedis(stopped bool) { r.store.Stop(stopped) }

// IsCut reports whether the region is cut off.
func (r *Region) IsCut() bool { return r.line.isCut() }

// Cluster is a running coordinator with its regions. Its methods are safe for
// concurrent use.
type Cluster struct {
	// Regions are in the order of the configuration.
	Regions []*Region
	// CoordinatorAddr is the address for `quoratectl --endpoints`.
	CoordinatorAddr string
	// APIURL is that of the HTTP API for billing systems.
	APIURL string

	dir    string // of the coordinator's log
	node   atomic.Pointer[coordinator.Node]
	idle   atomic.Bool        // the regions wait for their first rules
	pauses chan time.Duration // for which the coordinator must stop
	ctx    context.Context    // ends when the coordinator has failed or must stop
	stop   context.CancelCauseFunc
	ended  chan struct{} // closed when the coordinator has ended
	result error         // of the coordinator, once ended is closed
	close  func() error
}

// ClientToken is the client_token of all agents. /v1/settle needs the header field
// "Authorization: Bearer test".
const ClientToken = "test"

const (
	// heartbeat is short, because the only node elects itself after one or two of them.
	heartbeat = 50 * time.Millisecond
	// patience is how long the coordinator may take for a write, or to stop. Tests often share a busy machine.
	patience = time.Minute
	// drain bounds each step of Close.
	drain = time.Second
	// pollInterval is the pause between two questions to the coordinator.
	pollInterval = 5 * time.Millisecond
)

// ErrClosed means that the cluster was closed.
var ErrClosed = errors.New("the cluster is closed")

// Start starts a cluster and returns when all regions use cfg.Rules and share their parts of the
// limits, which takes two seconds if there are several regions. If ctx ends before that, Start fails;
// later ctx has no effect. The error is rules.Problems for a mistake in the rules,
// coordinator.ErrConfig for a mistake in the regions, or the error of a port. Call Close at the end.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if cfg.Rules != "" {
		cfg.Documents = append(document(cfg.Rules), cfg.Documents...)
	}
	_, documents, err := rules.ParseNew(cfg.Documents)
	if err != nil {
		return nil, err
	}
	cfg.Documents = documents
	if len(cfg.Regions) == 0 {
		cfg.Regions = []RegionConfig{{Name: "us"}, {Name: "eu"}}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	c := &Cluster{ended: make(chan struct{}), pauses: make(chan time.Duration)}
	c.close = sync.OnceValue(c.end)
	if err := c.start(ctx, cfg); err != nil {
		return nil, errors.Join(fmt.Errorf("start cluster: %w", err), c.Close())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context, cfg Config) error {
	var p ports
	defer p.close()
	raft := p.open("Raft", "")
	grpc := p.open("coordinator", cfg.CoordinatorAddr)
	api := p.open("HTTP API", cfg.APIAddr)
	c.APIURL = "http://" + api
	agents, lines, stores := make([]regional.Config, len(cfg.Regions)), make([]*line, len(cfg.Regions)), make([]*memory.Store, len(cfg.Regions))
	weights := map[string]int64{}
	for i, r := range cfg.Regions {
		if weights[r.Name] > 0 {
			return fmt.Errorf("%w: regions: %q is listed twice", coordinator.ErrConfig, r.Name)
		}
		weights[r.Name] = 1
		lines[i], stores[i] = newLine(), memory.New()
		agents[i] = regional.Config{
			Region: r.Name, Agent: r.Name + "-1", Coordinators: []string{reachable(grpc)}, Store: stores[i],
			HTTPAddr: p.open("region "+r.Name+", HTTP", r.HTTPAddr), GRPCAddr: p.open("region "+r.Name+", gRPC", r.GRPCAddr),
			ClientToken: ClientToken, AllowWeakClientToken: true, TrustQuery: true, TrustedProxies: cfg.TrustedProxies,
			Listen: p.listen, DialCoordinator: lines[i].dial, Reflection: true, Drain: drain, Logger: cfg.Logger.With("region", r.Name), Version: cfg.Version,
		}
	}
	if p.failure != nil {
		return p.failure
	}
	log := cfg.Logger
	if !log.Enabled(ctx, slog.LevelInfo) {
		// Drop Raft's warnings: it warns of each election, and each start has one. If the
		// coordinator fails, Wait returns the error.
		log = slog.New(slog.DiscardHandler)
	}
	if err := c.startCoordinator(coordinator.Config{
		Node: "n1", InitialCluster: "n1=" + raft, RaftAddr: raft, GRPCAddr: grpc, Regions: weights, Listen: p.listen,
		RaftTimeouts: coordinator.RaftTimeouts{Heartbeat: heartbeat, Apply: patience, Stall: patience, Transfer: patience},
		Drain:        drain, Reflection: true, Logger: log, Version: cfg.Version, WhyNoRules: cfg.WhyNoRules,
		APIAddr: api, WebhookURL: cfg.WebhookURL, WebhookSecret: cfg.WebhookSecret, WebhookEvents: cfg.WebhookEvents,
		FollowClockJumps: true, Development: true,
	}); err != nil {
		return err
	}
	// Start the agents later, so that they find the leader and the rules at once.
	leads := func() (bool, error) { return c.backend().Read(ctx, func(nodetest.View) {}) == nil, nil }
	if err := c.until(ctx, "the coordinator is the leader", leads); err != nil {
		return err
	}
	var version uint64
	if len(cfg.Documents) > 0 {
		var err error
		if version, err = c.edit(ctx, cfg.Documents); err != nil {
			return err
		}
	}
	for i, a := range agents {
		agent, err := regional.Start(a)
		if err != nil {
			return fmt.Errorf("region %s: %w", a.Region, err)
		}
		c.Regions = append(c.Regions, &Region{Name: a.Region, URL: "http://" + reachable(a.HTTPAddr), GRPCAddr: reachable(a.GRPCAddr), Agent: agent, line: lines[i], store: stores[i]})
	}
	if version == 0 && cfg.WhyNoRules != nil {
		c.idle.Store(true)
		return nil
	}
	return c.awaitService(ctx, version)
}

// awaitService waits until the regions use their first configuration and share their parts of the limits.
func (c *Cluster) awaitService(ctx context.Context, version uint64) error {
	if err := c.awaitAdoption(ctx, version); err != nil || len(c.Regions) == 1 {
		return err
	}
	return c.until(ctx, "the regions have their shares", func() (shares bool, err error) {
		err = c.backend().Read(ctx, func(v nodetest.View) {
			shares = !slices.ContainsFunc(v.Term.Contacts(v.Now), func(c planner.Contact) bool { return !c.Shares })
		})
		return shares && err == nil, nil
	})
}

// document returns a rule document with a name for messages.
func document(text string) []quota.Source {
	return []quota.Source{{Name: "rules.yaml", Text: text}}
}

// startCoordinator runs the coordinator in a goroutine. end stops it.
func (c *Cluster) startCoordinator(cfg coordinator.Config) (err error) {
	if c.dir, err = os.MkdirTemp("", "quoratetest-"); err != nil {
		return fmt.Errorf("create a directory for the coordinator's log: %w", err)
	}
	cfg.DataDir = c.dir
	node, err := coordinator.New(cfg)
	if err != nil {
		return err
	}
	c.node.Store(node)
	c.CoordinatorAddr = reachable(cfg.GRPCAddr)
	c.ctx, c.stop = context.WithCancelCause(context.Background())
	go func() {
		defer close(c.ended)
		if err := c.runCoordinator(cfg); err != nil {
			c.result = fmt.Errorf("run the coordinator: %w", err)
			c.stop(c.result)
		}
	}()
	return nil
}

// runCoordinator runs the coordinator until the cluster is closed, except for the pauses.
func (c *Cluster) runCoordinator(cfg coordinator.Config) error {
	for {
		ctx, stop := context.WithCancel(c.ctx)
		ended := make(chan error, 1)
		go func() { ended <- c.node.Load().Run(ctx) }()
		var pause time.Duration
		select {
		case err := <-ended:
			stop()
			return err
		case pause = <-c.pauses:
		}
		stop()
		if err := <-ended; err != nil {
			return err
		}
		select {
		case <-time.After(pause):
		case <-c.ctx.Done():
			return nil
		}
		cfg.Listen = net.Listen // the ports are not open any more
		node, err := coordinator.New(cfg)
		if err != nil {
			return err
		}
		c.node.Store(node)
	}
}

// StopCoordinator stops the coordinator, which starts again after the pause with all that it knew. Meanwhile the
// regions go on with their parts of the limits. It does nothing while the coordinator is stopped.
func (c *Cluster) StopCoordinator(pause time.Duration) {
	select {
	case c.pauses <- pause:
	default:
	}
}

// Region returns the region with the name. It panics if there is none.
func (c *Cluster) Region(name string) *Region {
	for _, r := range c.Regions {
		if r.Name == name {
			return r
		}
	}
	panic(fmt.Sprintf("quoratetest: unknown region %q", name))
}

// SetRules replaces the rules by one document and returns when all regions use it. A region that is cut off
// follows when it is connected again. If the document has a mistake, the error is rules.Problems and nothing changes.
func (c *Cluster) SetRules(ctx context.Context, text string) error {
	return c.SetDocuments(ctx, document(text))
}

// SetDocuments is SetRules for several documents.
func (c *Cluster) SetDocuments(ctx context.Context, documents []quota.Source) error {
	_, documents, err := rules.ParseNew(documents)
	if err != nil {
		return err
	}
	version, err := c.edit(ctx, documents)
	switch {
	case err != nil:
	case c.idle.Swap(false):
		err = c.awaitService(ctx, version)
	default:
		err = c.awaitAdoption(ctx, version)
	}
	if err != nil {
		return fmt.Errorf("set rules: %w", err)
	}
	return nil
}

// backend returns the state of the coordinator that runs now.
func (c *Cluster) backend() nodetest.Backend { return nodetest.Of(c.node.Load()) }

// Documents returns the documents in force. It fails while the coordinator is stopped.
func (c *Cluster) Documents(ctx context.Context) (documents []quota.Source, err error) {
	err = c.backend().Read(ctx, func(v nodetest.View) { documents = v.Ledger.Current().Sources })
	if err != nil {
		return nil, fmt.Errorf("read rules: %w", err)
	}
	return documents, nil
}

// edit replaces the documents and returns the version of the configuration.
func (c *Cluster) edit(ctx context.Context, documents []quota.Source) (version uint64, err error) {
	err = c.until(ctx, "the coordinator accepts the rules", func() (bool, error) {
		op := ledger.SetRules{Sources: documents}
		err := c.backend().Edit(ctx, op, func(_ nodetest.View, r ledger.Result) { version = r.Config })
		if nodetest.IsTemporary(err) { // it is safe to set the same documents twice
			return false, nil
		}
		return err == nil, err
	})
	return version, err
}

// awaitAdoption waits until all regions that are not cut off use a version of the configuration.
func (c *Cluster) awaitAdoption(ctx context.Context, version uint64) error {
	return c.until(ctx, "all regions enforce the rules", func() (bool, error) {
		behind := false
		err := c.backend().Read(ctx, func(v nodetest.View) {
			for _, r := range c.Regions {
				known := v.Ledger.Region(r.Name) // nil when an operator has removed it
				behind = behind || known != nil && known.Confirmed < version && !r.IsCut()
			}
		})
		return err == nil && !behind, nil
	})
}

// until calls done repeatedly until it returns true or an error.
func (c *Cluster) until(ctx context.Context, what string, done func() (bool, error)) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-c.ctx.Done():
			return context.Cause(c.ctx)
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w", what, ctx.Err())
		}
	}
}

// Wait returns nil when ctx ends. If the cluster ends before, it returns an error: ErrClosed after
// Close, or the error of the coordinator.
func (c *Cluster) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-c.ctx.Done():
		return context.Cause(c.ctx)
	}
}

// Close stops agents and coordinator, waits for them and removes their files. Later calls return the
// same result.
func (c *Cluster) Close() error { return c.close() }

func (c *Cluster) end() error {
	var agents errgroup.Group // before the coordinator, so that it gets their last reports
	for _, r := range c.Regions {
		agents.Go(r.Agent.Close)
	}
	err := agents.Wait()
	if c.stop != nil {
		c.stop(ErrClosed)
		<-c.ended
		err = errors.Join(err, c.result)
	}
	if c.dir != "" {
		err = errors.Join(err, os.RemoveAll(c.dir))
	}
	return err
}
