package live

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// A leader whose disk is full cannot commit: another one leads until there is
// space again, and then the node is one of three as before.
func TestLeaderWithAFullDiskIsReplaced(t *testing.T) {
	t.Parallel()
	if err := CanMount(); err != nil {
		t.Skipf("no disk can be filled here: %v", err)
	}
	w := start(t, Options{Regions: []RegionSpec{{Name: "eu"}, {Name: "us"}}, SmallDisks: []string{"n1", "n2", "n3"}})
	tr := w.Track(orders, limitOf(perSecond))
	load(t, w, tr, "eu", 150)
	load(t, w, tr, "us", 150)
	admits(t, tr, "eu", 100)
	full, err := w.AwaitLeader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := full.FillDisk(); err != nil {
		t.Fatal(err)
	}
	// Small entries can fit the pages that the log's file already has. These rules need new ones.
	if err := w.ApplyRules(t.Context(), document(perSecond)+strings.Repeat("#", 256<<10)); err != nil {
		t.Fatal(err)
	}
	until(t, "the node with the full disk has stopped", func() bool { return !full.Running() })
	until(t, "another leader", func() bool {
		leader, err := w.Leader(t.Context())
		return err == nil && leader != full
	})
	admits(t, tr, "us", 200)
	if err := full.FreeDisk(); err != nil {
		t.Fatal(err)
	}
	until(t, "the node has caught up", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		status, err := full.Status(ctx)
		return err == nil && status.GetReady()
	})
	admits(t, tr, "eu", 200)
	kept(t, tr)
}

func TestDiskOfNobodyIsNotFilled(t *testing.T) {
	c := &Coordinator{Name: "n1", process: &process{}}
	if err := c.FillDisk(); !errors.Is(err, ErrOptions) {
		t.Errorf("have %v, want %v", err, ErrOptions)
	}
}

// A node without its disk keeps starting until another node answers it.
func TestReplaceWaitsForANodeThatIsStarting(t *testing.T) {
	t.Parallel()
	w := start(t, Options{Regions: []RegionSpec{{Name: "eu"}}})
	lost := w.coordinators[0]
	others := w.coordinators[1:]
	if err := w.Replace(t.Context(), lost); err == nil || !strings.Contains(err.Error(), "empty data directory") {
		t.Fatalf("a member: have %v, want a refusal", err)
	}

	for _, c := range others {
		c.Kill()
	}
	if err := lost.LoseDisk(); err != nil {
		t.Fatal(err)
	}
	until(t, "the node is starting", func() bool {
		status, err := lost.Status(t.Context())
		return err == nil && status.GetRole() == "starting"
	})
	soon, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if err := w.Replace(soon, lost); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("a node that is starting: have %v, want a wait until the deadline", err)
	}

	for _, c := range others {
		if err := c.Restart(); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Replace(t.Context(), lost); err != nil {
		t.Fatal(err)
	}
}
