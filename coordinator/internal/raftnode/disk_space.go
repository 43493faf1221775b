package raftnode

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"time"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/coordinator/internal/raftnode/internal/former"
)

// A node stops when its disk is full, and its supervisor starts it again. Small entries then still fit into the free
// pages of its log, so it would catch up and count as healthy until its next failure. An operator could take that for
// the moment to restart another node. So a node stays out of the cluster until its log can grow.

const (
	// minFreeBytes is by how much the log must be able to grow. It holds thousands of usual entries.
	minFreeBytes = 4 << 20
	// spaceCheckFile exists in the data directory for the moment of a check.
	spaceCheckFile = "space-check.tmp"
	// spaceCheckEvery is how often a node with a full disk tries again.
	spaceCheckEvery = time.Second
)

// openLogWithSpace opens the log. While the disk is full, it waits, and tells Config.DiskProblem.
func openLogWithSpace(ctx context.Context, cfg Config) (*raftboltdb.BoltStore, error) {
	defer cfg.DiskProblem("")
	var report time.Time
	for {
		store, err := openLog(cfg)
		reason := whyFull(err)
		if reason == nil {
			return store, err
		}
		problem := fmt.Sprintf("its log in %s cannot grow by %d MiB: %v", cfg.DataDir, minFreeBytes>>20, reason)
		cfg.DiskProblem(problem)
		if time.Now().After(report) {
			report = time.Now().Add(nextReport)
			cfg.Logger.Error("this node cannot start, because "+problem+"; it starts as soon as there is space",
				slog.String("node", cfg.Node))
		}
		if !sleep(ctx, spaceCheckEvery) {
			return nil, ctx.Err()
		}
	}
}

// openLog opens the log, and checks that it can grow.
func openLog(cfg Config) (*raftboltdb.BoltStore, error) {
	store, err := former.Open(cfg.DataDir, openBolt, cfg.Logger)
	if err != nil {
		return nil, err
	}
	// The log's lock keeps other processes out of the directory. A partial snapshot may be what has filled the disk.
	err = deletePartialSnapshots(cfg.DataDir)
	if err == nil {
		err = checkSpace(cfg.DataDir)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrDataDir, err), store.Close())
	}
	return store, nil
}

// checkSpace makes the write by which the log would grow, but to a sparse file of its own. Unlike a question for the
// free space, that also meets quotas, reserved blocks and limits on the size of a file.
func checkSpace(dir string) error {
	log, err := os.Stat(filepath.Join(dir, LogFile))
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, spaceCheckFile), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	data := make([]byte, minFreeBytes)
	_, _ = rand.Read(data) // never fails; a file system could compress zeros
	if _, err = file.WriteAt(data, log.Size()); err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close(), os.Remove(file.Name()))
}

// whyFull returns the system's error if err is for lack of space, and nil otherwise.
func whyFull(err error) error {
	for _, reason := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG} {
		if errors.Is(err, reason) {
			return reason
		}
	}
	return nil
}
