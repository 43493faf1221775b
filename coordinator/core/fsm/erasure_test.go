package fsm

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"fmt"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestErasuresSurviveASnapshotInParts(t *testing.T) {
	large := budget.Erasure{At: 7, Marks: []uint64{1, 2, 3, 4}}
	for i := range 3 * partBytes / numberBytes / 2 {
		large.Keys = append(large.Keys, quota.Key(fmt.Sprint("api|org=a|user=", i)))
	}
	want := &budget.State{
		Erased: 9, Erasures: []budget.Erasure{{At: 5, Marks: []uint64{5, 6}}, large, {At: 8, Marks: []uint64{7, 8}}},
		Lines: []budget.Line{{Region: "eu", Erasure: budget.ErasureProgress{Told: 9, Confirmed: 7}, KeptUntil: 11, Owes: 2}},
	}
	var stream bytes.Buffer
	out := frameWriter{w: &stream, sum: sha256.New()}
	if err := writeBooks(&out, want); err != nil {
		t.Fatal(err)
	}
	in := frameReader{r: bufio.NewReader(&stream), sum: sha256.New()}
	var have *budget.State
	for range out.records {
		rec, err := in.read()
		if err != nil {
			t.Fatal(err)
		}
		have = addBooks(have, rec.GetBooks())
	}
	if out.records < 3 || !reflect.DeepEqual(have, want) {
		t.Errorf("%d parts give %d erasures and the lines %v", out.records, len(have.Erasures), have.Lines)
	}
}
