package fsm

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func TestTicketsAreStoredWhole(t *testing.T) {
	sets := []usage.TicketSet{usage.NewTicketSet(7, 1, 2, 5)}
	reversal := usage.TicketCopy{
		Ticket: usage.Ticket{Series: 7, Number: 9}, Shard: 3, Reverses: 4, Age: 11,
		Entries: []usage.Entry{{Key: "ann", Net: -5, Made: 12}},
	}
	post := budget.Command{
		Bookings: []budget.Booking{{ID: 1, Tickets: sets, Recovered: []usage.TicketSet{usage.NewTicketSet(8, 1)}}},
		Copies:   []usage.TicketCopy{reversal},
		Released: []usage.Ticket{{Series: 7, Number: 3}},
	}
	if have := toCommand(fromCommand(post)); !reflect.DeepEqual(have, post) {
		t.Errorf("in the log: have %+v, want %+v", have, post)
	}

	seen := budget.SeenTickets{TicketSet: sets[0], At: 13}
	parked := budget.ParkedCopy{TicketCopy: reversal, At: 14, Waited: true}
	first := budget.RegionTickets{Region: "eu", Horizon: 10, Seen: []budget.SeenTickets{seen}}
	second := budget.RegionTickets{Region: "eu", Horizon: 10, Parked: []budget.ParkedCopy{parked}}
	var have []budget.RegionTickets
	for _, half := range []budget.RegionTickets{first, second} {
		w := booksWriter{part: new(ledgerv1.Books)}
		w.tickets(&half)
		have = addTickets(have, w.part.GetTickets())
	}
	want := first
	want.Parked = second.Parked
	if !reflect.DeepEqual(have, []budget.RegionTickets{want}) {
		t.Errorf("in two parts of a snapshot: have %+v, want %+v", have, want)
	}
}
