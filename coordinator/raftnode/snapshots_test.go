package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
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
	if _, err := Recover(context.Background(), m.cfg, true); !errors.Is(err, ErrDataDir) || !strings.Contains(err.Error(), "recover another node") {
		t.Errorf("recover: have %v, want %v and what to do", err, ErrDataDir)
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
	_, recovered := Recover(t.Context(), m.cfg, false)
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
