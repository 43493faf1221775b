package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhatVersion6StoresOpensWhole(t *testing.T) {
	post := budget.Command{Region: "eu", Bookings: []budget.Booking{{Shard: 3, ID: 4, StaysStale: true}}}
	want := ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: post}}}
	entry, err := Encode(want)
	if err != nil {
		t.Fatal(err)
	}
	if have, err := Decode(entry); err != nil || !reflect.DeepEqual(have, want) || post.Needs() != quota.ScaleVersion {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}

	former := []quota.Source{{Name: "shop.yaml", Text: "domain: shop"}}
	books := &budget.State{
		Now: 5, Accounts: []budget.Account{{Key: "a", Behind: true}, {Key: "b"}},
		Lag: budget.Lag{Shards: 1 << 63, Former: former, Moves: true},
	}
	have, err := ReadSnapshot(bytes.NewReader(written(t, books)))
	if err != nil || !reflect.DeepEqual(have.Books, books) {
		t.Errorf("have %+v, %v", have.Books, err)
	}
}
