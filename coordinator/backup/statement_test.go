package backup

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestStatementsAndHoldsSurviveTheFile(t *testing.T) {
	closed := budget.Period{
		Window: rules.Window{Start: 1, End: 2}, Charged: 9, HasStatement: true, Plan: `"pro"`, Included: 7, Entitlement: 8,
		OveragePlan: "max",
		LimitName:   "texts",
	}
	running := budget.Period{Window: rules.Window{Start: 2, End: 3}, HasStatement: true, LimitName: "sms, it's"}
	want := budget.Account{
		Key: "shop|user=ann##counter+calls", Running: budget.Running{Period: running, Calendar: 3},
		Customer: &budget.Customer{
			Record: &budget.Record{Version: 1, Edits: []budget.Edit{{Plan: "pro"}}},
			Closed: []budget.Period{closed}, Late: []budget.LateUsage{{In: 2, Of: 1, Tokens: 1, Limit: 20}},
		},
		Statement: budget.Statement{
			Newest:     &budget.Plan{ID: 5, Name: "pay, as=you go\n\xff", ServesOverage: true},
			Largest:    &budget.Plan{ID: rules.MaxPlanID, Size: 100, Limit: 150},
			Plans:      []budget.PlanUse{{Plan: &budget.Plan{ID: 6, Name: "a,b", Size: 7}, Used: 15, Early: 16, Last: 17}},
			Change:     &budget.PlanChange{Previous: 6, At: 18, CommandedAt: 19},
			Outlasting: []budget.Outlasting{{Plan: &budget.Plan{ID: 7, Name: "max", Size: 9}, Tokens: 1}},
			Replaced:   11, ReplacedAt: 12, Forgiven: 13, Taken: 14,
			Tiers: []budget.Tier{{Limit: 0, Used: 3}, {Limit: 150, Used: 4}},
		},
		Holds: []budget.Hold{{From: 20, Until: 21, Tokens: 6}, {From: 22, Until: 22, Tokens: -6, Region: "eu, 1"}},
	}
	b := withAccounts()
	b.Version = quota.NewestVersion
	b.Accounts = []Account{Account(want)}
	text, err := b.Encode("dev")
	if err != nil {
		t.Fatal(err)
	}
	if have := mustRead(t, string(text)).Accounts; !reflect.DeepEqual(have, b.Accounts) {
		t.Errorf("have %+v, want %+v", have, want)
	}
}
