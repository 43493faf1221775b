package raftnode

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// Raft takes a snapshot after Config.SnapshotThreshold new entries, and looks for them every
// Config.SnapshotInterval. For large entries, see log_size.go.

// snapshotsKept is how many snapshots stay on disk. If the newest one is damaged, an older one seldom helps,
// because the log no longer has all entries after it.
const snapshotsKept = 3

// deletePartialSnapshots deletes snapshots that were not complete when the node was killed. Raft never deletes them.
// Call it before raft starts.
func deletePartialSnapshots(dir string) error {
	dir = filepath.Join(dir, "snapshots")
	files, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		if strings.HasSuffix(f.Name(), ".tmp") {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// restore calls a function of raft that restores the state in the data directory. Raft panics if the newest
// snapshot is damaged, and the log no longer has all entries after an older one.
func restore(dir string, f func() error) (err error) {
	defer func() {
		switch r := recover(); r {
		case nil:
		case raft.ErrLogNotFound:
			err = raft.ErrLogNotFound
		default:
			panic(r)
		}
		if err != nil {
			err = fmt.Errorf("%w: a snapshot or the log in %s is damaged: %w", ErrDataDir, dir, err)
		}
	}()
	return f()
}

// snapshotStore guards the writes of snapshots.
type snapshotStore struct {
	raft.SnapshotStore
	guard    guard
	creating chan struct{} // full during Create
}

func newSnapshotStore(files raft.SnapshotStore, g guard) snapshotStore {
	return snapshotStore{SnapshotStore: files, guard: g, creating: make(chan struct{}, 1)}
}

func (s snapshotStore) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	// Raft names a snapshot by its last entry and the millisecond, and cannot complete one whose name is taken.
	// A follower may take its own just after it has received the same one. So each gets a millisecond of its own.
	s.creating <- struct{}{}
	defer func() { <-s.creating }()
	time.Sleep(time.Millisecond)

	var sink raft.SnapshotSink
	err := s.guard.write("create a snapshot", func() (err error) {
		sink, err = s.SnapshotStore.Create(v, index, term, c, at, t)
		return err
	})
	if err != nil {
		return nil, err
	}
	return snapshotSink{sink, s.guard}, nil
}

type snapshotSink struct {
	raft.SnapshotSink
	guard guard
}

func (s snapshotSink) Write(b []byte) (n int, err error) {
	err = s.guard.write("write a snapshot", func() error {
		n, err = s.SnapshotSink.Write(b)
		return err
	})
	return n, err
}

func (s snapshotSink) Close() error {
	return s.guard.write("complete a snapshot", s.SnapshotSink.Close)
}

// restoreGuard stops the node if it cannot restore a snapshot from the leader. Raft would only log
// this, and try again for ever.
type restoreGuard struct {
	raft.FSM
	fail func(error)
	err  error // of the first snapshot that was restored at the start
}

func (f *restoreGuard) Restore(r io.ReadCloser) error {
	err := f.FSM.Restore(r)
	if err != nil {
		f.err = cmp.Or(f.err, err)
		f.fail(err)
	}
	return err
}

// refusal says what to do about a snapshot that is complete, and that the state machine has refused.
func (f *restoreGuard) refusal() error {
	return fmt.Errorf("%w: restore the state: %w. If another version of quorate wrote this snapshot, start that version again: the data is unchanged. "+
		"To change the version, take a backup while the old one runs, and start all nodes with empty data directories and --restore", ErrDataDir, f.err)
}
