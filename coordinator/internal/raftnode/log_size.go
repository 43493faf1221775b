package raftnode

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Raft counts entries, and one can have megabytes. So the node also takes a snapshot after each Config.SnapshotBytes of
// entries, and keeps half as many bytes before it. The log has at most one and a half times that, and what is appended
// while a snapshot is written.

// meteredLog counts the bytes that are appended to a log.
type meteredLog struct {
	raft.LogStore
	maxBytes int64
	bytes    atomic.Int64 // since the last snapshot that they have caused
	// appended counts all bytes since the node started.
	appended atomic.Int64
	full     chan struct{} // holds a token when bytes has reached most
}

// newMeteredLog begins with the size of the file, which is at least that of its entries.
func newMeteredLog(logs raft.LogStore, cfg Config) *meteredLog {
	m := &meteredLog{LogStore: logs, maxBytes: cfg.SnapshotBytes, full: make(chan struct{}, 1)}
	if file, err := os.Stat(filepath.Join(cfg.DataDir, LogFile)); err == nil {
		m.bytes.Store(file.Size())
	}
	return m
}

func (m *meteredLog) StoreLog(l *raft.Log) error { return m.StoreLogs([]*raft.Log{l}) }

func (m *meteredLog) StoreLogs(all []*raft.Log) error {
	err := m.LogStore.StoreLogs(all)
	for _, l := range all {
		m.appended.Add(int64(len(l.Data)))
		if m.bytes.Add(int64(len(l.Data))) >= m.maxBytes {
			select {
			case m.full <- struct{}{}:
			default:
			}
		}
	}
	return err
}

// trailing returns how many of the newest entries to keep, from 1 to most.
func (m *meteredLog) trailing(last, maximum uint64) (n uint64) {
	for room := m.maxBytes / 2; n < min(last, maximum); n++ {
		var l raft.Log
		if m.GetLog(last-n, &l) != nil { // the log begins here
			break
		}
		if room -= int64(len(l.Data)); room < 0 {
			break
		}
	}
	return max(1, n)
}

// boundLog takes a snapshot whenever the log is full, until ctx ends.
func (n *Node) boundLog(ctx context.Context, log *meteredLog) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-log.full:
		}
		bytes := log.bytes.Load()
		if bytes < log.maxBytes { // the token is older than the last snapshot
			continue
		}
		err := n.compact(ctx, log.trailing(n.raft.LastIndex(), n.cfg.SnapshotThreshold))
		if err == nil {
			log.bytes.Add(-bytes)
			continue
		}
		// Nothing is applied yet, or the members are changing. A disk that fails stops the node.
		n.cfg.Logger.Debug("failed to take a snapshot; will retry after a later entry", slog.Any("error", err))
		select {
		case <-ctx.Done():
		case <-time.After(n.cfg.Timeouts.Heartbeat):
		}
	}
}

// compact takes a snapshot, and deletes all entries before it but the trailing ones of the log.
func (n *Node) compact(ctx context.Context, trailing uint64) (err error) {
	keep := func(entries uint64) error {
		return n.reload(func(c *raft.ReloadableConfig) { c.TrailingLogs = entries })
	}
	if err := keep(trailing); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- n.await(n.raft.Snapshot()) }() // ends when raft answers, or shuts down
	select {
	case err = <-done:
	case <-ctx.Done():
		err = ctx.Err()
	}
	return errors.Join(err, keep(n.cfg.SnapshotThreshold))
}
