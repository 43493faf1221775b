package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// askTimeout bounds each step of a question to another node.
	askTimeout = 2 * time.Second
	// firstReport and nextReport are how often a waiting node logs which nodes are missing.
	firstReport = 5 * time.Second
	nextReport  = time.Minute
)

// errClusterExists means that a node of an existing cluster has answered, and that this node is no
// member.
var errClusterExists = errors.New("a cluster already exists")

// join returns when all nodes of a new cluster have written the ids of each other's data directories to
// disk. The package comment says why. No node writes one before all nodes have answered, so until then any
// directory may still be emptied. join returns errClusterExists if the cluster is not new.
func (n *Node) join(ctx context.Context) error {
	if !slices.ContainsFunc(n.cfg.InitialCluster, func(s Server) bool { return s.Node == n.cfg.Node }) {
		return errClusterExists
	}
	for _, purpose := range []string{purposeAsk, purposeJoin} {
		if err := n.askAll(ctx, purpose); err != nil {
			return fmt.Errorf("join the cluster with the empty data directory %s: %w", n.cfg.DataDir, err)
		}
	}
	return nil
}

// askAll asks every other node until all have agreed, or one objects.
func (n *Node) askAll(ctx context.Context, purpose string) error {
	pending := slices.DeleteFunc(slices.Clone(n.cfg.InitialCluster), func(m Server) bool { return m.Node == n.cfg.Node })
	report := time.Now().Add(firstReport)
	for {
		answers := make([]error, len(pending))
		var asking sync.WaitGroup
		for i, m := range pending {
			asking.Go(func() { answers[i] = n.agree(m, purpose) })
		}
		asking.Wait()
		var missing []Server
		var names, reasons []string
		for i, err := range answers {
			switch {
			case errors.Is(err, ErrRefused), errors.Is(err, ErrMismatch), errors.Is(err, errClusterExists):
				return err
			case err != nil:
				missing = append(missing, pending[i])
				names = append(names, pending[i].Node)
				reasons = append(reasons, fmt.Sprintf("%s: %v", pending[i].Node, err))
			}
		}
		n.cfg.Missing(names)
		if pending = missing; len(pending) == 0 {
			return nil
		}
		if now := time.Now(); now.After(report) {
			report = now.Add(nextReport)
			n.cfg.Logger.Warn("waiting for all nodes of the initial cluster: the data directory is empty, and only they know whether this node had another one",
				slog.String("node", n.cfg.Node), slog.String("missing", strings.Join(reasons, "; ")))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// agree asks one node. Errors other than ErrRefused, ErrMismatch and errClusterExists may go away, so the
// caller tries again.
func (n *Node) agree(m Server, purpose string) error {
	h, err := n.stream.ask(m.Address, purpose, askTimeout)
	if err != nil {
		return err
	}
	if h.Node != m.Node {
		return fmt.Errorf("%w: %s identifies as node %s, but the list says %s", ErrMismatch, m.Address, h.Node, m.Node)
	}
	if h.Directory == "" {
		return errFormerRelease
	}
	switch h.You {
	case stranger:
		return errClusterExists
	case unknown:
		return errors.New("is starting, or is itself waiting to be admitted")
	}
	if want := clusterText(n.cfg.InitialCluster); h.Members != want {
		return fmt.Errorf("%w: node %s has --initial-cluster %s, this node %s; give all nodes the same list", ErrMismatch, m.Node, h.Members, want)
	}
	if h.Founding != n.cfg.Founding {
		return fmt.Errorf("%w: node %s would bootstrap a new cluster with %s, and this node with %s; "+
			"give all nodes the same --regions and --restore, and the same --cluster-version",
			ErrMismatch, m.Node, h.Founding, n.cfg.Founding)
	}
	if err := n.stream.takeImport(m.Address, h); err != nil {
		return err
	}
	same, err := n.stream.directories.same(h.Node, h.Directory, purpose == purposeJoin)
	if err == nil && !same {
		err = errors.New("has lost its data directory")
	}
	return err
}

// bootstrap writes the initial cluster into the log. All nodes write the same entry, so it does
// not matter when each of them does it.
func (n *Node) bootstrap(logs raft.LogStore, stable raft.StableStore, snaps raft.SnapshotStore, conf *raft.Config) error {
	// After a crash in the middle, the store has a term but no log. Raft would refuse to
	// bootstrap then.
	if err := stable.SetUint64([]byte("CurrentTerm"), 0); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	var members raft.Configuration
	for _, m := range n.cfg.InitialCluster {
		id := n.id
		if m.Node != n.cfg.Node {
			directory, err := n.stream.directories.of(m.Node)
			if err != nil {
				return fmt.Errorf("bootstrap: %w", err)
			}
			id = memberID(m.Node, directory)
		}
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: memberAddress(id, m.Address)})
	}
	if err := raft.BootstrapCluster(conf, logs, stable, snaps, n.trans, members); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	n.cfg.Logger.Info("joined the initial cluster", slog.String("node", n.cfg.Node), slog.String("members", clusterText(n.cfg.InitialCluster)))
	return nil
}

func makeDataDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("%w: %w", ErrDataDir, err)
	}
	return nil
}
