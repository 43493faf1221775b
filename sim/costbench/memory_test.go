package main

import (
	"strings"
	"testing"
)

// Fixed costs make these figures larger than with 200,000 customers.

func TestASnapshotHasOneShardInMemory(t *testing.T) {
	c := newCore(3, usualPlan.sources())
	empty := ownHeap()
	c.addRecords(10_000)
	full := ownHeap()
	sink := snapshotSink{weighEvery: 1 << 20}
	c.snapshot(&sink)
	if extra := (sink.peak - full) / (full - empty); c.err != nil || extra <= 0 || extra > 0.25 {
		t.Errorf("a snapshot adds %.2f of the heap, want at most 0.25; error: %v", extra, c.err)
	}
}

func TestARestoredNodeFreesItsBackup(t *testing.T) {
	figures, err := measureRecords(t.Context(), options{customers: 5000, nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	if f := figures[len(figures)-2]; !strings.Contains(f.Name, "after the restore") || f.Value > 1500 {
		t.Errorf("have %+v, want at most 1500 bytes", f)
	}
}
