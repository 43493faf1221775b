package raftnode

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/raftnode/internal/former"
)

// ErrRecover means that a node may not go on alone. The text says why.
var ErrRecover = errors.New("cannot recover the cluster from this node")

// Recovered is the state of a node that goes on alone.
type Recovered struct {
	Index, Term uint64   // of its last entry
	Members     []string // the members that it had, this node included
}

// RecoverWithout makes a node the only member of its cluster, after the majority has been lost for good. The node
// must not run. What only the lost nodes had is lost. With check it changes nothing. It refuses if the
// nodes that run are a majority together with this one, because then they need no recovery.
//
// The nodes named in lost may hang: they accept connections, but do not answer. The caller vouches that they never run
// again with their data, because they would be a second cluster.
func RecoverWithout(ctx context.Context, cfg Config, lost []string, check bool) (r Recovered, err error) {
	cfg, err = cfg.withDefaults()
	if err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	if _, err := os.Stat(filepath.Join(cfg.DataDir, LogFile)); err != nil { // openBolt would make it
		return r, fmt.Errorf("%w: %s has no cluster data: %w", ErrRecover, cfg.DataDir, err)
	}
	bolt, err := openBolt(cfg.DataDir)
	if err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	defer func() { err = errors.Join(err, bolt.Close()) }()
	if old, _ := former.Holds(cfg.DataDir, bolt); old { // an error comes again below
		return r, fmt.Errorf("%w: its data is from %s, which needs no recovery. Start the surviving nodes, "+
			"with only these in --initial-cluster",
			ErrRecover, former.Release)
	}
	snaps, err := openSnapshotFiles(cfg)
	if err != nil {
		return r, fmt.Errorf("recover: %w: %w", ErrDataDir, err)
	}
	joined, err := hasJoined(bolt, snaps)
	if err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	if !joined {
		return r, fmt.Errorf("%w: %s has no cluster data", ErrRecover, cfg.DataDir)
	}
	directories, err := identify(cfg, bolt, joined)
	if err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	conf := raft.DefaultConfig()
	conf.LocalID, conf.Logger = memberID(cfg.Node, directories.own), newRaftLogger(cfg.Logger)
	_, trans := raft.NewInmemTransport("")
	defer trans.Close()
	var last raft.Configuration
	state := &restoreGuard{FSM: cfg.FSM, fail: func(error) {}}
	err = restore(cfg.DataDir, func() (err error) {
		last, err = raft.GetConfiguration(conf, state, bolt, bolt, snaps, trans)
		return err
	})
	switch {
	case err != nil && state.err != nil:
		return r, fmt.Errorf("recover: %w", state.refusal())
	case err != nil:
		return r, fmt.Errorf("recover: %w; recover another node, or start new nodes with a backup", err)
	}
	asking := &stream{cfg: cfg, directories: directories, ctx: ctx}
	if err := asking.nobodyElse(last.Servers, conf.LocalID, lost); err != nil {
		return r, err
	}
	if asking.isDropped.Load() {
		return r, fmt.Errorf("%w: %w", ErrRecover, errDropped)
	}
	for _, s := range last.Servers {
		r.Members = append(r.Members, nodeOf(s.ID))
	}
	if r.Index, err = bolt.LastIndex(); err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	if check {
		return r, nil
	}
	directory := rand.Text() // see dropped.go
	conf.LocalID = memberID(cfg.Node, directory)
	alone := raft.Configuration{Servers: []raft.Server{{ID: conf.LocalID, Address: memberAddress(conf.LocalID, cfg.Advertise)}}}
	if err := raft.RecoverCluster(conf, cfg.FSM, bolt, bolt, snaps, trans, alone); err != nil {
		return r, fmt.Errorf("recover: %w", err)
	}
	// This comes last, so that a node whose log cannot be recovered stays a member of its cluster.
	if err := directories.leaveBehind(last.Servers, directory); err != nil {
		return r, fmt.Errorf("recover: %w; run the command again, without --lost", err)
	}
	return r, nil
}
