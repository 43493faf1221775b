package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestASnapshotKeepsTheJournalAndTheBasisOfACustomRate(t *testing.T) {
	setRule := func(requests int) ledger.Op {
		const format = "{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: %d}}]}"
		return ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(format, requests)}}}
	}
	rate := quota.KeyLimit{Key: "api|user=ann", Requests: 3000, Per: quota.Second}
	l := ledger.New()
	l.Apply(1, ledger.Batch{Ops: []ledger.Op{
		ledger.Found{Cluster: "c", Version: quota.NewestVersion, Shares: quota.Shares{{Region: "eu", Weight: 1}}},
		setRule(2000),
		ledger.SetLimits{Set: []ledger.KeyLimit{{KeyLimit: rate, Until: ledger.NoEnd}}},
		setRule(500),
	}})
	var file bytes.Buffer
	if err := writeState(&file, l.Snapshot()); err != nil {
		t.Fatal(err)
	}
	state, err := ReadSnapshot(&file)
	if err != nil || len(state.Journal) == 0 {
		t.Fatalf("have %d records of the journal: %v", len(state.Journal), err)
	}
	restored, err := ledger.Restore(state) // it compares the hash
	if err != nil {
		t.Fatal(err)
	}
	if have := restored.Current().Limits[0].Basis; have != 2000 {
		t.Errorf("the basis is %d, want 2000", have)
	}
}
