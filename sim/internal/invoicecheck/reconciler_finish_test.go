package invoicecheck

import (
	"fmt"
	"testing"
	"time"
)

func TestOnlyARepeatedSettlementExcusesTooMuchOnAFinalMeter(t *testing.T) {
	for name, tc := range map[string]struct {
		lost, repeated, booked int64
		want                   string
	}{
		"a cost is lost":             {lost: 7, booked: 13},
		"one more token is lost":     {lost: 7, booked: 12, want: "Underbilled"},
		"a refund is lost":           {lost: -7, booked: 21, want: "Overbilled"},
		"a settlement is repeated":   {repeated: 7, booked: 27},
		"one more token is repeated": {repeated: 7, booked: 28, want: "Overbilled"},
		"a token is lost beside it":  {repeated: 7, booked: 19, want: "Underbilled"},
	} {
		var have string
		reconciler := NewReconciler(func(promise, _ string, _ ...any) { have = promise })
		cust := reconciler.Customer("ann")
		cust.Final = true
		cust.Owe(20)
		cust.Lose(tc.lost)
		cust.Repeat(tc.repeated)
		cust.Book(1, Charge{Net: tc.booked, Made: 1})
		cust.Export(1, "", Statement{Running: Period{Charged: tc.booked}})
		reconciler.Finish()
		if have != tc.want {
			t.Errorf("%s: have %q, want %q", name, have, tc.want)
		}
	}
}

func TestAWrongSumNamesItsRequests(t *testing.T) {
	const token = 1_000_000
	var have string
	reconciler := NewReconciler(func(promise, format string, args ...any) {
		have = promise + ": " + fmt.Sprintf(format, args...)
	})
	cust := reconciler.Customer("ann")
	for i, region := range []string{"eu", "eu", "us", "eu"} {
		cust.Owe(5 * token)
		cust.NoteOwed(Request{Region: region, Came: time.Duration(i+1) * time.Second, Made: int64(i + 1), Cost: 5 * token})
	}
	entries := map[string]Charge{"eu": {Net: 10 * token, Made: 1, Latest: 2}, "us": {Net: 5 * token, Made: 3}}
	for region, entry := range entries {
		cust.Book(9, entry)
		cust.NoteBooked(region, entry)
	}
	cust.Export(9, "", Statement{Running: Period{Charged: 15 * token}})
	reconciler.Finish()
	const want = "Underbilled: ann: the invoices have 15; the requests have cost 20, and faults excuse 20 to 20: " +
		"the requests of [4s] in eu have cost 5, and 0 are booked"
	if have != want {
		t.Errorf("have %q\nwant %q", have, want)
	}
}

func TestAnErasedAccountIsComparedUpToItsErasure(t *testing.T) {
	for name, tc := range map[string]struct {
		invoiced, reportedLater, copied int64
		want                            string
	}{
		"all is right":                  {invoiced: 15, reportedLater: 5},
		"the invoice is higher":         {invoiced: 16, reportedLater: 5, want: "Overbilled"},
		"the invoice is lower":          {invoiced: 14, reportedLater: 5, want: "Underbilled"},
		"a report is missing":           {invoiced: 15, reportedLater: 4, want: "Underbilled"},
		"a copy is erased":              {invoiced: 15, copied: 5},
		"more than the copy is missing": {invoiced: 15, copied: 4, want: "Underbilled"},
		"the invoice is lower besides":  {invoiced: 14, copied: 5, want: "Underbilled"},
	} {
		var have string
		reconciler := NewReconciler(func(promise, _ string, _ ...any) { have = promise })
		cust := reconciler.Customer("ann")
		cust.Owe(20)
		cust.Book(1, Charge{Net: 15, Made: 1})
		cust.Export(1, "", Statement{Running: Period{Charged: tc.invoiced}})
		cust.Erase(2)
		cust.Export(2, "", Statement{})
		cust.Book(3, Charge{Net: tc.reportedLater, Made: 1})
		cust.NoteCopied(tc.copied)
		reconciler.Finish()
		if have != tc.want {
			t.Errorf("%s: have %q, want %q", name, have, tc.want)
		}
	}
}
