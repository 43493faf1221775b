package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// wholeSetBlocks has every field set.
func wholeSetBlocks() ledger.SetBlocks {
	origin := ledger.Origin{Time: "time", Who: "support/bo", Proven: true, Message: "why"}
	return ledger.SetBlocks{
		Add: []quota.Key{customer, "api|user=b"}, Remove: []quota.Key{"api|user=c"}, Until: 5,
		Origin: origin, Now: 6, ExtendOnly: true,
	}
}

func TestBlocksSurviveTheSnapshot(t *testing.T) {
	l := ledger.New()
	found := ledger.Found{Cluster: "c", Version: quota.NewestVersion}
	l.Apply(1, ledger.Batch{Ops: []ledger.Op{found, wholeSetBlocks()}})
	var file bytes.Buffer
	if err := writeState(&file, l.Snapshot()); err != nil {
		t.Fatal(err)
	}
	have, err := ReadSnapshot(&file)
	if err == nil {
		_, err = ledger.Restore(have)
	}
	if want := l.Snapshot().Blocks; err != nil || len(want) != 2 || !reflect.DeepEqual(have.Blocks, want) {
		t.Errorf("have %v, %v; want %v", have.Blocks, err, want)
	}
}
