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

var wholePeriod = budget.Period{Window: rules.Window{Start: 10, End: 20}, Limit: 3, Charged: -4, Paid: 5}

// customerCommand has every field of version 4 set.
func customerCommand() budget.Command {
	record := &budget.Record{
		Version: 2, Limit: usage.None, Anchor: 20260117, Funded: 8, TopUps: []budget.TopUp{{ID: 1 << 63, Tokens: -7}},
		Edits: []budget.Edit{{At: 22, Who: "billing", Reason: "paid", Limit: quota.Token, Anchor: 20260118, ID: "order-17", TopUp: -7}},
	}
	return budget.Command{
		Now: 30, Absences: []budget.Absence{{At: 20, Region: "us"}}, Forget: []quota.Key{"f"}, Delivered: 9,
		Accounts: []budget.Account{{Key: customer, At: 25, Customer: &budget.Customer{
			Record: record, Balance: -1, Paid: 2, Waived: -3, NotifiedPercent: 80, NotifiedLimit: 6,
			Closed: []budget.Period{wholePeriod},
		}}},
		Amendment: &budget.Amendment{At: 29, Who: "ops", Reason: "a sale", Changes: []budget.Change{
			{Key: "a", Version: new(uint64(0)), Limit: new(usage.None), Anchor: new(rules.Date(0))}, {Key: "b", ID: "x", TopUp: 5}, {Key: "c", Remove: true},
		}},
	}
}

func customerBooks() *budget.State {
	p := customerCommand()
	return &budget.State{Now: p.Now, Accounts: p.Accounts, Absences: p.Absences, Queue: budget.Queue{
		Events: []budget.Event{{ID: 11, Key: customer, Percent: 80, Period: wholePeriod, Balance: -2}}, Gone: 10, Delivered: 9, Dropped: 1,
	}}
}

func TestStoredCustomersOpenWhole(t *testing.T) {
	want := ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: customerCommand()}}}
	entry, err := encodeUnchecked(want)
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "posting-4.hex", entry)
	golden(t, "books-4.hex", written(t, customerBooks()))
	if have, err := Decode(fromGolden(t, "posting-4.hex")); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
	if have, err := ReadSnapshot(bytes.NewReader(fromGolden(t, "books-4.hex"))); err != nil || !reflect.DeepEqual(have.Books, customerBooks()) {
		t.Errorf("have %+v, %v", have.Books, err)
	}
}
