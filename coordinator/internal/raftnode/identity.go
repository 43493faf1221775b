package raftnode

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// ErrMismatch means that this node's configuration contradicts its data
// directory or another node.
var ErrMismatch = errors.New("initial cluster does not match")

// Keys of the stable store. The keys of raft have no slash.
const (
	keyNode      = "quorate/node"
	keyDirectory = "quorate/directory"  // the random id of this directory
	keyDropped   = "quorate/dropped"    // ids of members, between spaces: see dropped.go
	keyOthers    = "quorate/directory/" // followed by the name of another node: the id of its directory
)

// identify binds the data directory to this node. It fails if the directory has joined as another
// node.
func identify(cfg Config, store raft.StableStore, joined bool) (*directories, error) {
	node, err := read(store, keyNode)
	switch {
	case err != nil:
		return nil, err
	case node == cfg.Node:
	case joined:
		return nil, fmt.Errorf("%w: data directory %s was created with --node %s, not %s; use the original name, "+
			"or the directory that belongs to this node",
			ErrMismatch, cfg.DataDir, node, cfg.Node)
	default:
		if err := write(store, keyNode, cfg.Node); err != nil {
			return nil, err
		}
	}
	own, err := read(store, keyDirectory)
	if err == nil && own == "" {
		own = rand.Text()
		err = write(store, keyDirectory, own)
	}
	if err != nil {
		return nil, err
	}
	ids, err := read(store, keyDropped)
	return &directories{own: own, store: store, dropped: dropped{store: store, ids: strings.Fields(ids)}}, err
}

// hasJoined reports whether a node has data of a cluster: a log, or only a snapshot after a recovery.
func hasJoined(logs raft.LogStore, snaps raft.SnapshotStore) (bool, error) {
	last, err := logs.LastIndex()
	if err != nil {
		return false, fmt.Errorf("%w: %w", ErrDataDir, err)
	}
	list, err := snaps.List()
	if err != nil {
		return false, fmt.Errorf("%w: %w", ErrDataDir, err)
	}
	return last > 0 || len(list) > 0, nil
}

// directories remembers the id of each node's data directory.
type directories struct {
	own     string
	dropped dropped
	store   raft.StableStore
	mu      sync.Mutex
}

// same reports whether a node still has the directory that is remembered for it. If none is, the
// answer is yes, and with remember the directory is written to disk first.
func (d *directories) same(node, directory string, remember bool) (bool, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	known, err := read(d.store, keyOthers+node)
	if err == nil && known == "" && remember {
		known, err = directory, write(d.store, keyOthers+node, directory)
	}
	return known == "" || known == directory, err
}

// of returns the id of another node's directory, "" if none is remembered.
func (d *directories) of(node string) (string, error) { return read(d.store, keyOthers+node) }

// read returns "" for a key that was never written.
func read(store raft.StableStore, key string) (string, error) {
	v, err := store.Get([]byte(key))
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return "", fmt.Errorf("read %s: %w", key, err)
	}
	return string(v), nil
}

func write(store raft.StableStore, key, value string) error {
	if err := store.Set([]byte(key), []byte(value)); err != nil {
		return fmt.Errorf("write %s: %w", key, err)
	}
	return nil
}
