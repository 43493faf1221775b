package raftnode

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// fullDisk lets a node's checks of its disk space write to /dev/full. Its log still has free pages.
type fullDisk struct {
	isFreed atomic.Bool
	problem atomic.Value
}

func fill(t *testing.T, m *member) *fullDisk {
	t.Helper()
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip(err)
	}
	var d fullDisk
	failNextCheck := func() {
		if err := os.Symlink("/dev/full", filepath.Join(m.cfg.DataDir, spaceCheckFile)); err != nil {
			t.Error(err)
		}
	}
	m.cfg.DiskProblem = func(problem string) {
		d.problem.Store(problem)
		if problem != "" && !d.isFreed.Load() {
			failNextCheck()
		}
	}
	failNextCheck()
	return &d
}

func TestRestartedNodeIsUnhealthyUntilItsLogCanGrow(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 3, production)
		sick := c.healthyLeader()
		c.kill(sick)
		c.propose("a")
		leader := c.leader()
		disk := fill(t, sick)
		opened := make(chan error, 1)
		starting := &member{cfg: sick.cfg}
		go func() { opened <- starting.open(t.Context()) }()
		for second := range 70 {
			time.Sleep(time.Second)
			if have := healthyVoters(leader); have != 2 {
				t.Fatalf("after %d s: have %d healthy voters, want 2", second+1, have)
			}
		}
		want := sick.cfg.DataDir + " cannot grow by 4 MiB: no space left on device"
		if have, _ := disk.problem.Load().(string); !strings.HasSuffix(have, want) {
			t.Errorf("have the problem %q, want %q", have, want)
		}

		disk.isFreed.Store(true)
		freed := time.Now()
		if err := <-opened; err != nil {
			t.Fatal(err)
		}
		*sick = *starting
		c.healthyLeader()
		if took := time.Since(freed); took > 5*time.Second {
			t.Errorf("it is healthy %s after space was freed", took)
		}
		c.agree("[a]")
		if have := disk.problem.Load(); have != "" {
			t.Errorf("the problem stays: %q", have)
		}
		if _, err := os.Lstat(filepath.Join(sick.cfg.DataDir, spaceCheckFile)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the check has left its file: %v", err)
		}
	})
}

func TestNodeThatWaitsForSpaceDeletesPartialSnapshotsAndCanBeStopped(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		m := plan(t, 1).members[0]
		partial := filepath.Join(m.cfg.DataDir, "snapshots", "2-9-1.tmp")
		if err := os.MkdirAll(partial, 0o700); err != nil {
			t.Fatal(err)
		}
		fill(t, m)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := m.open(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("have %v", err)
		}
		if _, err := os.Stat(partial); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the partial snapshot: %v", err)
		}
	})
}
