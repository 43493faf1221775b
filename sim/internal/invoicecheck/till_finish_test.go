package invoicecheck

import "testing"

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
		till := NewTill(func(promise, _ string, _ ...any) { have = promise })
		b := till.Buyer("ann")
		b.Final = true
		b.Owe(20)
		b.Lose(tc.lost)
		b.Repeat(tc.repeated)
		b.Book(1, Charge{Net: tc.booked, Made: 1})
		b.Export(1, "", Statement{Running: Period{Charged: tc.booked}})
		till.Finish()
		if have != tc.want {
			t.Errorf("%s: have %q, want %q", name, have, tc.want)
		}
	}
}
