package memory_test

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

func TestBudgetsStopAndEmptyWithTheStore(t *testing.T) {
	s, ctx := memory.New(), t.Context()
	lines, asks := s.Budgets(), []usage.Check{{Key: "d|user=ann#day", Class: "day", Cost: 3, Need: 3}}
	shard := usage.ShardOf(asks[0].Key)
	wantRoom := func(when string, fits bool, room int64) {
		t.Helper()
		if v, err := lines.Take(ctx, asks); err != nil || v[0].Fits != fits || int64(v[0].Room) != room {
			t.Fatalf("%s: have %+v, %v; want fits %v and room %d", when, v, err, fits, room)
		}
	}
	if batches, reached, err := lines.Seal(ctx, usage.Only(shard), 0, 1); err != nil || len(batches) != 1 ||
		reached != usage.Only(shard) {
		t.Fatalf("seal: have %v, %b, %v", batches, reached, err)
	}
	table := usage.Table{Defaults: []usage.Allowance{{Name: "day", Tokens: 10}}}
	if err := lines.Apply(ctx, []usage.Answer{{Shard: shard, To: 1, Last: 2, Table: table}}); err != nil {
		t.Fatal(err)
	}
	wantRoom("with a table", true, 7)
	flush := usage.Flush{
		WriteID: usage.WriteID{Series: 1, Number: 1}, Shard: shard, Position: 2,
		Entries: []usage.Entry{{Key: asks[0].Key, Net: 2}},
	}
	if positions, err := lines.Flush(ctx, []usage.Flush{flush}); err != nil || !flush.IsAddedAt(positions[0]) {
		t.Fatalf("flush: have %v, %v", positions, err)
	}
	s.Stop(true)
	if _, reached, err := lines.Seal(ctx, usage.All, 0, 4); !errors.Is(err, enforce.ErrStoreDown) || reached != 0 {
		t.Fatalf("seal in a stopped store: have %b, %v", reached, err)
	}
	s.Stop(false)
	wantRoom("after a stop", true, 2)
	s.Empty()
	wantRoom("emptied", false, 0)
}
