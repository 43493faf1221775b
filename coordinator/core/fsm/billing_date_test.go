package fsm

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestBillingDatesSurviveTheLogAndTheSnapshot(t *testing.T) {
	shared := &budget.SharedDates{Monthly: rules.Anchor{Date: 20270112, Time: 7}, Longer: rules.Anchor{Date: 20260305}}
	account := budget.Account{
		Key: "api|org=acme", Inherited: &rules.Anchor{Date: 20260117, Time: 1, Zone: "America/New_York"},
		Customer: &budget.Customer{Record: &budget.Record{Version: 1, Shared: shared}},
	}
	have := toBudgetAccount(fromBudgetAccount(account))
	if !reflect.DeepEqual(have.Inherited, account.Inherited) || !reflect.DeepEqual(have.Customer.Record.Shared, shared) {
		t.Errorf("have %+v and %+v", have.Inherited, have.Customer.Record.Shared)
	}
	m := &budget.Amendment{Changes: []budget.Change{{Key: account.Key, OwnAnchor: true}}}
	if !toAmendment(fromAmendment(m)).Changes[0].OwnAnchor {
		t.Error("the change has lost OwnAnchor")
	}
}
