package fsm

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheVersionOnlyGrowsAndSurvivesASnapshot(t *testing.T) {
	found, up := ledger.Found{Cluster: "c"}, ledger.Upgrade{Version: quota.DialectVersion}
	for _, tt := range []struct {
		reason string
		ops    []ledger.Op
		want   quota.ClusterVersion
		edits  int
	}{
		{"a cluster that names no version", []ledger.Op{found}, quota.FirstVersion, 0},
		{"founded at the newest", []ledger.Op{ledger.Found{Cluster: "c", Version: quota.NewestVersion}}, quota.NewestVersion, 0},
		{"upgraded", []ledger.Op{found, up}, quota.DialectVersion, 1},
		{"upgraded twice", []ledger.Op{found, up, up}, quota.DialectVersion, 1},
		{"never lowered", []ledger.Op{found, up, ledger.Upgrade{Version: quota.FirstVersion}}, quota.DialectVersion, 1},
		{"not upgraded before it is founded", []ledger.Op{up, found}, quota.FirstVersion, 0},
	} {
		f, restored := New(), New()
		f.Apply(firstEntry(t, tt.ops...))
		if err := restored.Restore(io.NopCloser(bytes.NewReader(persisted(t, f)))); err != nil {
			t.Fatalf("%s: %v", tt.reason, err)
		}
		if l := restored.ledger; l.Version() != tt.want || len(l.History()) != tt.edits {
			t.Errorf("%s: have version %d and %d edits, want %d and %d", tt.reason, l.Version(), len(l.History()), tt.want, tt.edits)
		}
	}
}

func TestVersion1IsNotWritten(t *testing.T) {
	named, silent := firstEntry(t, ledger.Found{Cluster: "c", Version: quota.FirstVersion}), firstEntry(t, ledger.Found{Cluster: "c"})
	if !bytes.Equal(named.Data, silent.Data) {
		t.Errorf("have %x, want %x", named.Data, silent.Data)
	}
}

func TestAVersionOfTheFutureIsNotRead(t *testing.T) {
	const future = quota.NewestVersion + 1
	for _, op := range []ledger.Op{ledger.Found{Cluster: "c", Version: future}, ledger.Upgrade{Version: future}} {
		if _, err := Decode(firstEntry(t, op).Data); !errors.Is(err, ErrFormat) {
			t.Errorf("%T: have %v, want %v", op, err, ErrFormat)
		}
	}
	var snap bytes.Buffer
	if err := writeState(&snap, ledger.State{Version: future}); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadSnapshot(&snap); !errors.Is(err, ErrFormat) {
		t.Errorf("snapshot: have %v, want %v", err, ErrFormat)
	}
}

func firstEntry(t *testing.T, ops ...ledger.Op) *raft.Log {
	t.Helper()
	data, err := Encode(ledger.Batch{Term: 1, Ops: ops})
	if err != nil {
		t.Fatal(err)
	}
	return &raft.Log{Index: 1, Term: 1, Data: data}
}
