package backup

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestBillingDatesSurviveABackup(t *testing.T) {
	shared := &budget.SharedDates{Monthly: rules.Anchor{Date: 20270112, Time: 7}}
	want := Account{
		Key: "api|org=acme", Inherited: &rules.Anchor{Date: 20260117, Time: 1, Zone: "America/New_York"},
		Customer: &budget.Customer{Record: &budget.Record{Version: 1, Shared: shared}},
	}
	text, err := want.MarshalText()
	if err != nil {
		t.Fatal(err)
	}
	var have Account
	if err := have.UnmarshalText(text); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("%s is read as %+v, %v", text, have, err)
	}
	for _, field := range []string{"inherited=", "inherited=20260117,1", "inherited=-1,1,", "inherited=1,1,%"} {
		if err := have.UnmarshalText([]byte("0 0 0 " + field + " 'api|org=acme'")); err == nil {
			t.Errorf("%s is accepted", field)
		}
	}
}
