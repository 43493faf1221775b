package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestDamagedSnapshotSaysWhatToDo(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *Config) { cfg.SnapshotInterval = time.Hour })
	m := c.members[0]
	for i := range 60 {
		c.propose(fmt.Sprint(i))
		if i%30 == 29 {
			if err := m.node.raft.Snapshot().Error(); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.stop(m)
	files, err := raft.NewFileSnapshotStore(m.cfg.DataDir, snapshotsKept, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	all, err := files.List() // the newest first
	if err != nil || len(all) != 2 {
		t.Fatalf("have %d snapshots, %v, want 2", len(all), err)
	}
	if err := os.WriteFile(filepath.Join(m.cfg.DataDir, "snapshots", all[0].ID, "state.bin"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := m.open(t.Context()); !errors.Is(err, ErrDataDir) || !strings.Contains(err.Error(), "quoratectl cluster replace n1") {
		t.Errorf("open: have %v, want %v and what to do", err, ErrDataDir)
	}
	if _, err := RecoverWithout(context.Background(), m.cfg, nil, true); !errors.Is(err, ErrDataDir) ||
		!strings.Contains(err.Error(), "recover another node") {
		t.Errorf("recover: have %v, want %v and what to do", err, ErrDataDir)
	}
}

// A follower may take its own snapshot just after it has received the same one from the leader.
func TestTwoSnapshotsOfOneEntryAtOnce(t *testing.T) {
	bubbletest.Run(t, testTwoSnapshotsOfOneEntryAtOnce)
}

func testTwoSnapshotsOfOneEntryAtOnce(t *testing.T) {
	files, err := raft.NewFileSnapshotStore(t.TempDir(), snapshotsKept, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	store := newSnapshotStore(files, guard{patient, func(err error) { t.Errorf("the node ends: %v", err) }})
	var writers sync.WaitGroup
	for range 2 {
		writers.Go(func() {
			sink, err := store.Create(raft.SnapshotVersionMax, 49, 2, raft.Configuration{}, 1, nil)
			if err == nil {
				err = listSnapshot("a\n").Persist(sink)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
	if all, err := store.List(); err != nil || len(all) != 2 {
		t.Errorf("have %d snapshots, %v, want 2", len(all), err)
	}
}

// otherVersion is a state machine that does not understand any snapshot.
type otherVersion struct{ list }

func (*otherVersion) Restore(r io.ReadCloser) error {
	return errors.Join(errors.New("unknown format"), r.Close())
}

func TestASnapshotOfAnotherVersionSaysWhatToDo(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.members[0]
	c.propose("a")
	if err := m.node.raft.Snapshot().Error(); err != nil {
		t.Fatal(err)
	}
	c.stop(m)
	m.cfg.FSM = &otherVersion{}
	_, opened := Open(t.Context(), m.cfg)
	_, recovered := RecoverWithout(t.Context(), m.cfg, nil, false)
	for _, err := range []error{opened, recovered} {
		if !errors.Is(err, ErrDataDir) || !strings.Contains(err.Error(), "start that version again") || strings.Contains(err.Error(), "damaged") {
			t.Errorf("have %v, want %v and what to do", err, ErrDataDir)
		}
	}
	if err := m.open(t.Context()); err != nil || !strings.Contains(m.list.text(), "a") {
		t.Errorf("the old version has %q, %v", m.list.text(), err)
	}
}

func TestPartialSnapshotsAreDeleted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.members[0]
	c.stop(m)
	partial := filepath.Join(m.cfg.DataDir, "snapshots", "2-100-1.tmp")
	if err := os.Mkdir(partial, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(partial, "state.bin"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.start(m)
	if _, err := os.Stat(partial); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("have %v, want %v", err, os.ErrNotExist)
	}
}
