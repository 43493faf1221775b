package fsm

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func TestWriteIDsAreStoredWhole(t *testing.T) {
	sets := []usage.WriteIDSet{usage.NewWriteIDSet(7, 1, 2, 5)}
	reversal := usage.WriteCopy{
		WriteID: usage.WriteID{Series: 7, Number: 9}, Shard: 3, Reverses: 4, Age: 11,
		Entries: []usage.Entry{{Key: "ann", Net: -5, Made: 12}},
	}
	post := budget.Command{
		Bookings: []budget.Booking{{ID: 1, WriteIDs: sets, Recovered: []usage.WriteIDSet{usage.NewWriteIDSet(8, 1)}}},
		Copies:   []usage.WriteCopy{reversal},
		Released: []usage.WriteID{{Series: 7, Number: 3}},
	}
	if have := toCommand(fromCommand(post)); !reflect.DeepEqual(have, post) {
		t.Errorf("in the log: have %+v, want %+v", have, post)
	}

	seen := budget.SeenWriteIDs{WriteIDSet: sets[0], At: 13}
	parked := budget.ParkedCopy{WriteCopy: reversal, At: 14, Waited: true}
	first := budget.RegionWriteIDs{Region: "eu", Horizon: 10, Seen: []budget.SeenWriteIDs{seen}}
	second := budget.RegionWriteIDs{Region: "eu", Horizon: 10, Parked: []budget.ParkedCopy{parked}}
	var have []budget.RegionWriteIDs
	for _, half := range []budget.RegionWriteIDs{first, second} {
		w := booksWriter{part: new(ledgerv1.Books)}
		w.writeIDs(&half)
		have = addWriteIDs(have, w.part.GetTickets())
	}
	want := first
	want.Parked = second.Parked
	if !reflect.DeepEqual(have, []budget.RegionWriteIDs{want}) {
		t.Errorf("in two parts of a snapshot: have %+v, want %+v", have, want)
	}
}
