package fsm

import (
	"bytes"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestASnapshotKeepsARegionThatLingers(t *testing.T) {
	l := ledger.New()
	l.Apply(1, ledger.Batch{Ops: []ledger.Op{
		ledger.Found{Cluster: "c", Version: quota.NewestVersion, Shares: quota.Shares{{Region: "eu", Weight: 1}}},
		ledger.AddRegion{Region: "us"},
		ledger.OpenSession{Region: "us", Incarnation: "i"},
		ledger.RemoveRegion{Region: "us"},
	}})
	var file bytes.Buffer
	if err := writeState(&file, l.Snapshot()); err != nil {
		t.Fatal(err)
	}
	state, err := ReadSnapshot(&file)
	if err != nil {
		t.Fatal(err)
	}
	restored, err := ledger.Restore(state)
	if err != nil {
		t.Fatal(err)
	}
	if r := restored.Region("us"); r == nil || !r.Lingers {
		t.Errorf("have %+v", r)
	}
}
