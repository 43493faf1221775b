package fsm

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
)

func TestDeliveredEventsAreStoredWhole(t *testing.T) {
	var spans []budget.Span
	for i := range uint64(2 * partBytes / numberBytes) {
		spans = append(spans, budget.Span{First: 10*i + 11, Last: 10*i + 15})
	}
	want := ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: budget.Command{Delivered: 9, Done: spans[:2]}}}}
	entry, err := Encode(want)
	if err != nil {
		t.Fatal(err)
	}
	if have, err := Decode(entry); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
	books := customerBooks()
	books.Queue.Done = spans
	have, err := ReadSnapshot(bytes.NewReader(written(t, books)))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(have.Books.Queue.Done, spans) {
		t.Errorf("have %d spans, want %d", len(have.Books.Queue.Done), len(spans))
	}
}
