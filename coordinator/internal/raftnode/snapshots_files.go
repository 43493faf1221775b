package raftnode

import (
	"log/slog"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// snapshotsDir is where hashicorp/raft keeps its snapshots, below the data directory.
const snapshotsDir = "snapshots"

// openSnapshotFiles opens the snapshots, and makes their directory private. They hold customers' names, and
// hashicorp/raft lets all users read them. A file system that refuses the mode does not stop the node.
func openSnapshotFiles(cfg Config) (*raft.FileSnapshotStore, error) {
	files, err := raft.NewFileSnapshotStoreWithLogger(cfg.DataDir, snapshotsKept, newRaftLogger(cfg.Logger))
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(filepath.Join(cfg.DataDir, snapshotsDir), 0o700); err != nil {
		cfg.Logger.Warn("other users may be able to read the snapshots; restrict the data directory to this user",
			slog.Any("error", err))
	}
	return files, nil
}
