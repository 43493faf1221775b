package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestImportedPlansAndUsageSurviveTheirEncoding(t *testing.T) {
	want := wholeBooks()
	period := budget.Period{Limit: 9, Imported: 7}
	want.Accounts[0].Running = budget.Running{Period: period, Calendar: 3}
	want.Accounts[0].Customer = &budget.Customer{PlanImported: true, Closed: []budget.Period{period}}
	want.Queue.Events = []budget.Event{{ID: 1, Key: "api|org=acme", Period: period}}
	if have, err := ReadSnapshot(bytes.NewReader(written(t, want))); err != nil || !reflect.DeepEqual(have.Books, want) {
		t.Errorf("the books have changed: %v", err)
	}
	change := budget.Change{Key: "api|org=acme", Chosen: 9, ImportsPlan: true}
	for _, post := range []budget.Command{
		{Accounts: want.Accounts},
		{Amendment: &budget.Amendment{Changes: []budget.Change{change}}},
	} {
		have := toCommand(fromCommand(post))
		if !reflect.DeepEqual(have, post) || have.Needs() != quota.OutageVersion {
			t.Errorf("have %+v for version %d, want %+v", have, have.Needs(), post)
		}
	}
}
