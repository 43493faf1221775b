package raftnode

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

var (
	// ErrDisk means that the log or a snapshot could not be written in time. The node stops,
	// because without a working disk it must not vote or lead.
	ErrDisk = errors.New("data directory cannot be written")
	// ErrDataDir means that the data directory belongs to another node or
	// process, or cannot be used.
	ErrDataDir = errors.New("data directory cannot be used")
)

// LogFile is the file of the log in the data directory.
const LogFile = "raft.db"

func openBolt(dir string) (*raftboltdb.BoltStore, error) {
	path := filepath.Join(dir, LogFile)
	store, err := raftboltdb.New(raftboltdb.Options{
		Path: path,
		// Rebuild the free list at start, instead of writing it at every commit. Wait a
		// little for the file lock, because the last process may still be stopping.
		BoltOptions: &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType, Timeout: 2 * time.Second},
	})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return nil, fmt.Errorf("%w: %s is locked by another process; each node needs its own --data-dir", ErrDataDir, path)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: open %s: %w", ErrDataDir, path, err)
	}
	return store, nil
}

// guard calls fail for each write that returns an error or takes longer than limit.
type guard struct {
	limit time.Duration
	fail  func(error)
}

func (g guard) write(what string, write func() error) error {
	late := time.AfterFunc(g.limit, func() {
		g.fail(fmt.Errorf("%w: %s took longer than %s", ErrDisk, what, g.limit))
	})
	defer late.Stop()
	err := write()
	if err != nil {
		g.fail(fmt.Errorf("%w: %s: %w", ErrDisk, what, err))
	}
	return err
}

// logStore and stableStore guard the writes to the bolt store.
type logStore struct {
	raft.LogStore
	guard guard
}

func (s logStore) StoreLog(l *raft.Log) error {
	return s.guard.write("append to the log", func() error { return s.LogStore.StoreLog(l) })
}

func (s logStore) StoreLogs(l []*raft.Log) error {
	return s.guard.write("append to the log", func() error { return s.LogStore.StoreLogs(l) })
}

func (s logStore) DeleteRange(low, high uint64) error {
	return s.guard.write("truncate the log", func() error { return s.LogStore.DeleteRange(low, high) })
}

type stableStore struct {
	raft.StableStore
	guard guard
}

func (s stableStore) Set(k, v []byte) error {
	return s.guard.write("write term or vote", func() error { return s.StableStore.Set(k, v) })
}

func (s stableStore) SetUint64(k []byte, v uint64) error {
	return s.guard.write("write term or vote", func() error { return s.StableStore.SetUint64(k, v) })
}
