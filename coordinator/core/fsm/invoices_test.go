package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// invoiceCommand has every field set that periods, refunds and events have got in version 5.
func invoiceCommand() budget.Command {
	p := customerCommand()
	p.Turn = 1 << 63
	p.Restored = true
	p.Gaps = []rules.Window{{Start: 1, End: 2}}
	p.Windows = []budget.Window{{Calendar: "1 month UTC @0/16/3600", Window: wholePeriod.Window, Earlier: 4}}
	p.Absences[0].Until = 27
	p.Bookings = []budget.Booking{{Shard: 3, ID: 4, Denied: []usage.Entry{{Key: "d", Net: 5, Chosen: 6}}}}
	p.Amendment.Changes = []budget.Change{{
		Key: "a", AnchorTime: 7, Renewal: "invoice-1", Chosen: 8, Brought: budget.Brought{Balance: -9, Used: 10},
	}}
	a := &p.Accounts[0]
	a.Running = budget.Running{Period: wholePeriod, Calendar: 1 << 63}
	a.Running.Shortened = true
	c := a.Customer
	c.Corrections = []budget.Correction{{Of: wholePeriod.Window, In: 20, Refunded: 3, ToBalance: 2}}
	c.Former = []budget.TopUp{{ID: 1, Tokens: -5, Missing: 4}}
	c.Closed[0].Overdrawn = 1
	c.Funding = 11
	c.Round = 12
	c.Refused = 13
	c.Record.AnchorTime = 14
	c.Record.Edits[0].AnchorTime = 15
	c.Record.Edits[0].Renewal = "invoice-0"
	return p
}

func TestStoredPaymentsOpenWhole(t *testing.T) {
	p := invoiceCommand()
	p.Accounts[0].Customer.Payments = []budget.Pending{{Made: 16, Tokens: 17}}
	want := ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: p}}}
	entry, err := Encode(want)
	if err != nil {
		t.Fatal(err)
	}
	if have, err := Decode(entry); err != nil || !reflect.DeepEqual(have, want) || p.Needs() != quota.StrictVersion {
		t.Errorf("have %+v, %v and version %d, want %+v", have, err, p.Needs(), want)
	}
}

func TestStoredInvoicesOpenWhole(t *testing.T) {
	p := invoiceCommand()
	want := ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: p}}}
	entry, err := Encode(want)
	if err != nil {
		t.Fatal(err)
	}
	if have, err := Decode(entry); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
	event := budget.Event{ID: 11, Key: customer, Occasion: 1 << 63, Needed: 2, Corrected: 3, CorrectedToBalance: 4}
	books := &budget.State{
		Now: p.Now, Windows: p.Windows, Accounts: p.Accounts, Absences: p.Absences,
		Queue:  budget.Queue{Events: []budget.Event{event}},
		Edited: 21, Moves: rules.Moves{{From: "a#", To: "a#b"}}, Lost: rules.Window{Start: 22, End: 23},
		EarlierGaps: []rules.Window{{Start: 19, End: 20}},
	}
	if have, err := ReadSnapshot(bytes.NewReader(written(t, books))); err != nil || !reflect.DeepEqual(have.Books, books) {
		t.Errorf("have %+v, %v", have.Books, err)
	}
}
