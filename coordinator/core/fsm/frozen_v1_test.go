package fsm

import (
	"bytes"
	"io"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestSnapshotBytesAreCompatibleForEver(t *testing.T) {
	f := New()
	// One account: accounts are written in no particular order.
	h := historyAt(quota.FirstVersion)
	apply(t, f, 5, h[:3])
	apply(t, f, 8, []ledger.Batch{{Term: 2, At: 3_000_000, Stood: 500_000, Ops: h[3].Ops[:1]}, h[4]})
	golden(t, "snapshot-1.hex", persisted(t, f))
	restored := New()
	if err := restored.Restore(io.NopCloser(bytes.NewReader(fromGolden(t, "snapshot-1.hex")))); err != nil {
		t.Fatal(err)
	}
	if restored.Last() != f.Last() {
		t.Errorf("have %v, want %v", restored.Last(), f.Last())
	}
}
