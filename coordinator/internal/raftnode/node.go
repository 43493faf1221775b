package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/coordinator/text/shell"
	"github.com/quorate/quorate/coordinator/transport/dns"
)

// pooledConnections is how many idle connections a node keeps to each peer.
const pooledConnections = 3

// Node is one running raft node. All methods are safe for concurrent use.
type Node struct {
	cfg    Config
	raft   *raft.Raft
	ready  atomic.Pointer[raft.Raft] // raft once it runs, for connections that come earlier
	id     raft.ServerID
	joined bool // at the start, see hasJoined
	bolt   *raftboltdb.BoltStore
	stream *stream
	trans  transport

	failure  chan error // the first fatal error
	failOnce sync.Once
	stop     context.CancelFunc // of the goroutines below
	wg       sync.WaitGroup     // the goroutines that Open starts
	stopped  chan struct{}      // closed after the shutdown of raft

	changing   chan struct{} // holds a token while a change of the members relies on who they are
	reloading  sync.Mutex    // held by reload
	callers    callers
	leadership leadership
	verifier   verifier
	progress   progress
	replicas   replicas
	batches    batchLimits
}

// Open opens the stores and starts raft. While the disk is full, it waits until there is space, or ctx ends.
// If DataDir is empty and this node belongs to a new cluster, it likewise waits until all other nodes run. If the
// cluster exists, the node waits in the background until somebody admits it. The caller must call Run next, which also
// stops what Open has started.
func Open(ctx context.Context, cfg Config) (_ *Node, err error) {
	usesDNS := cfg.Dial == nil // another dialer resolves names its own way
	pacesSnapshots := cfg.SnapshotThreshold == 0
	cfg, err = cfg.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	if err := makeDataDir(cfg.DataDir); err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	n := &Node{cfg: cfg, failure: make(chan error, 1), stopped: make(chan struct{})}
	n.changing = make(chan struct{}, 1)
	n.leadership.changed = make(chan struct{})
	n.replicas.byID = map[raft.ServerID]replica{}
	n.batches.byID = map[raft.ServerID]int{}
	if n.bolt, err = openLogWithSpace(ctx, cfg); err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	defer func() {
		if err != nil {
			n.close()
		}
	}()
	g := guard{cfg.Timeouts.Stall, n.fail}
	logs, stable := newMeteredLog(logStore{n.bolt, g}, cfg), stableStore{n.bolt, g}
	logger := newRaftLogger(cfg.Logger)
	files, err := openSnapshotFiles(cfg)
	if err != nil {
		return nil, fmt.Errorf("open raft node: %w: %w", ErrDataDir, err)
	}
	snaps := newSnapshotStore(files, g)
	if n.joined, err = hasJoined(logs, snaps); err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	if err := cfg.checkLog(logs, snaps); err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	directories, err := identify(cfg, stable, n.joined)
	if err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	n.id = memberID(cfg.Node, directories.own)
	if n.stream, err = newStream(cfg, directories, n.answer); err != nil {
		return nil, fmt.Errorf("open raft node: %w", err)
	}
	t := cfg.Timeouts
	n.trans = transport{raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: n.stream, MaxPool: pooledConnections, Logger: logger,
		Timeout: max(5*t.Heartbeat, t.Stall, 500*time.Millisecond), // an answer waits for a disk write
		// Disable pipelining. If a follower refuses an entry, a pipeline can deadlock
		// (hashicorp/raft#612). Then the follower gets heartbeats but no entries while this
		// node leads, and raft never shuts down. Pipelining would gain little: one message
		// has up to 64 entries, and a round is one entry.
		MaxRPCsInFlight: 1,
	}), newAcks(), n.checkSent}
	conf := raft.DefaultConfig()
	conf.LocalID, conf.Logger = n.id, logger
	conf.HeartbeatTimeout, conf.ElectionTimeout = t.Heartbeat, t.Election
	conf.LeaderLeaseTimeout, conf.CommitTimeout = t.LeaderLease, t.Commit
	conf.SnapshotThreshold, conf.SnapshotInterval, conf.TrailingLogs = cfg.SnapshotThreshold, cfg.SnapshotInterval, cfg.SnapshotThreshold
	conf.ShutdownOnRemove, conf.NoLegacyTelemetry = false, true
	if !n.joined {
		switch err := n.join(ctx); {
		case errors.Is(err, errClusterExists):
			cfg.Logger.Info("a cluster already exists, and this node has to be admitted to it", slog.String("node", cfg.Node))
		case err != nil:
			return nil, fmt.Errorf("open raft node: %w", err)
		default:
			if err := n.bootstrap(logs, stable, snaps, conf); err != nil {
				return nil, fmt.Errorf("open raft node: %w", err)
			}
		}
	}
	n.progress.FSM = cfg.FSM
	state := &restoreGuard{FSM: &n.progress, fail: n.fail}
	campaigns := &campaigner{transport: n.trans, ctx: n.stream.ctx, timeout: t.Election}
	err = restore(cfg.DataDir, func() (err error) {
		n.raft, err = raft.NewRaft(conf, state, logs, stable, snaps, &replicator{campaigner: campaigns, node: n})
		return err
	})
	switch {
	case err != nil && state.err != nil:
		return nil, fmt.Errorf("open raft node: %w", state.refusal())
	case err != nil:
		return nil, fmt.Errorf("open raft node: %w; replace this node: start it with an empty data directory, and run `quoratectl cluster replace %s`",
			err, shell.Quote(cfg.Node))
	}
	n.raft.RegisterObserver(raft.NewObserver(nil, false, campaigns.observe))
	n.ready.Store(n.raft)
	running, stop := context.WithCancel(context.Background())
	n.stop = stop
	n.wg.Go(func() { n.watchLeadership(running) })
	n.wg.Go(func() { n.watchLeader(running) })
	n.wg.Go(func() { n.watchMembers(running) })
	n.wg.Go(func() { n.stream.watchConnections(running) })
	if usesDNS {
		n.wg.Go(func() { dns.System().KeepFresh(running, n.memberAddresses) })
	}
	n.wg.Go(func() { n.boundLog(running, logs) })
	if pacesSnapshots {
		n.wg.Go(func() { n.paceSnapshots(running, snaps, logs) })
	}
	return n, nil
}

// reload changes some of raft's settings, and keeps the others.
func (n *Node) reload(change func(*raft.ReloadableConfig)) error {
	n.reloading.Lock()
	defer n.reloading.Unlock()
	c := n.raft.ReloadableConfig()
	change(&c)
	return n.raft.ReloadConfig(c)
}

// fail stops the node. Only the first error counts.
func (n *Node) fail(err error) { n.failOnce.Do(func() { n.failure <- err }) }

// Run waits until ctx ends or the node fails. Then it stops everything and closes the stores. If
// ctx has ended, it transfers the leadership first. After a failure it returns the error. Then the
// process should exit, and a supervisor should start it again.
func (n *Node) Run(ctx context.Context) error {
	var failure error
	select {
	case <-ctx.Done():
		n.HandOver()
	case failure = <-n.failure:
		n.cfg.Logger.Error("raft node is stopping", slog.String("node", n.cfg.Node), slog.Any("error", failure))
	}
	// Ignore write errors from now on, because the stores are being closed.
	n.fail(nil)
	shutdown := n.raft.Shutdown()
	// The shutdown waits for answers of other nodes. Closing the connections ends this.
	n.stream.Close()
	stopped := within(n.cfg.Timeouts.Transfer, func() error { return shutdown.Error() })
	close(n.stopped)
	n.stop()
	n.wg.Wait()
	if stopped != nil {
		// Raft's main loop is still running, probably because the disk hangs. So the stores
		// cannot be closed.
		return errors.Join(failure, fmt.Errorf("shut raft down: %w", stopped))
	}
	return errors.Join(failure, n.close())
}

// errLate is the error of within.
var errLate = errors.New("did not finish within the deadline")

// within returns f's error, or errLate if f takes longer than limit. Then f continues.
func within(limit time.Duration, f func() error) error {
	done := make(chan error, 1)
	go func() { done <- f() }()
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case err := <-done:
		return err
	case <-late.C:
		return errLate
	}
}

// close releases what Open has acquired, also if Open has failed.
func (n *Node) close() error {
	if n.trans.NetworkTransport != nil {
		n.trans.Close()
		n.trans.CloseStreams()
	}
	if n.stream != nil {
		n.stream.Close()
	}
	if err := n.bolt.Close(); err != nil {
		return fmt.Errorf("close the log: %w", err)
	}
	return nil
}
