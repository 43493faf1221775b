package backup

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestImportedPlansAndUsageSurviveTheFile(t *testing.T) {
	closed := budget.Period{Window: rules.Window{Start: 1, End: 2}, Imported: 300}
	running := budget.Period{Window: rules.Window{Start: 2, End: 3}, Imported: 500}
	want := budget.Account{
		Key: "shop|user=ann##counter+calls", Chosen: 1000, Running: budget.Running{Period: running, Calendar: 3},
		Customer: &budget.Customer{PlanImported: true, Closed: []budget.Period{closed}},
	}
	b := withAccounts()
	b.Version = quota.NewestVersion
	b.Accounts = []Account{Account(want)}
	text, err := b.Encode("dev")
	if err != nil {
		t.Fatal(err)
	}
	if have := mustRead(t, string(text)).Accounts; !reflect.DeepEqual(have, b.Accounts) {
		t.Errorf("have %v, want %v", have, want)
	}
}
