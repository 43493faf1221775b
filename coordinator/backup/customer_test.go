package backup

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

func withCustomers() *Backup {
	record := &budget.Record{
		Version: 2, Limit: usage.None, Anchor: 20260117, Funded: 8, TopUps: []budget.TopUp{{ID: 1<<63 + 1, Tokens: -7}},
		Edits: []budget.Edit{{At: 22, Who: "o'b", Reason: "paid\t", Limit: quota.Token, Anchor: 20260118, ID: "order-17", TopUp: -7}},
	}
	return &Backup{
		Format: Format, Cluster: "c", Config: 1, Version: quota.CustomerVersion, BookedAt: 30,
		Windows: []budget.Window{{Calendar: "1 month UTC @0/16", Window: rules.Window{Start: 20, End: 40}}}, Absences: []budget.Absence{{At: 20, Region: "us"}},
		Accounts: []Account{{Key: "api|user=a\tb", Used: 7, At: 25, Customer: &budget.Customer{
			Record: record, Balance: 1, Paid: 2, Waived: -3, NotifiedPercent: 80, NotifiedLimit: 6,
			Closed: []budget.Period{{Window: rules.Window{Start: 10, End: 20}, Limit: 3, Charged: -4, Paid: 5}},
		}}},
	}
}

func TestCustomersSurviveTheFile(t *testing.T) {
	text, err := withCustomers().Encode("test")
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(text), sample(t, "customers.json")} {
		if have := mustRead(t, text); !reflect.DeepEqual(have, withCustomers()) {
			t.Errorf("have %+v\nwant %+v", have, withCustomers())
		}
	}
}

func TestCustomersThatWouldBeLostAreRefused(t *testing.T) {
	for _, tt := range []struct{ from, to, want string }{
		{"balance", "credit", `unknown field "credit"`},
		{"20260117", "20260230", "has a number out of range"},
		{`"cluster_version": 4`, `"cluster_version": 3`, "its accounts need cluster version 4"},
	} {
		text, _, _ := strings.Cut(strings.Replace(sample(t, "customers.json"), tt.from, tt.to, 1), `"sha256:`)
		if _, err := Read([]byte(text + `"none"}`)); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: have %v, want %q", tt.to, err, tt.want)
		}
	}
}

func TestRunningPeriodsSurviveTheFile(t *testing.T) {
	want := withCustomers()
	want.Version = quota.InvoiceVersion
	a := &want.Accounts[0]
	a.Running = budget.Running{Calendar: 1<<63 + 2, Period: budget.Period{
		Window: rules.Window{Start: 20, End: 40}, Limit: 9, Charged: 8, Paid: 2, Shortened: true,
	}}
	a.Customer.Corrections = []budget.Correction{{Of: rules.Window{Start: 10, End: 20}, In: 20, Refunded: 3, ToBalance: 1}}
	text, err := want.Encode("test")
	if err != nil {
		t.Fatal(err)
	}
	if have := mustRead(t, string(text)); !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}
}
