package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestStatementsAndHoldsSurviveTheSnapshot(t *testing.T) {
	closed := budget.Period{
		Window: rules.Window{Start: 1, End: 2}, HasStatement: true, Plan: "pro", Included: 7, Entitlement: 8,
		OveragePlan: "max",
	}
	want := &budget.State{Accounts: []budget.Account{{
		Key: customer, Running: budget.Running{Period: budget.Period{HasStatement: true}, Calendar: 3},
		Customer: &budget.Customer{
			Record: &budget.Record{Version: 1, Edits: []budget.Edit{{Plan: "pro"}}},
			Closed: []budget.Period{closed}, Late: []budget.LateUsage{{In: 2, Of: 1, Tokens: 1, Limit: 20}},
		},
		Statement: budget.Statement{
			Newest:     &budget.Plan{ID: 5, Name: "payg", ServesOverage: true},
			Largest:    &budget.Plan{ID: rules.MaxPlanID, Size: 100, Limit: 150},
			Plans:      []budget.PlanUse{{Plan: &budget.Plan{ID: 6, Name: "a,b", Size: 7}, Used: 15, Early: 16, Last: 17}},
			Change:     &budget.PlanChange{Previous: 6, At: 18, CommandedAt: 19},
			Outlasting: []budget.Outlasting{{Plan: &budget.Plan{ID: 7, Name: "max", Size: 9}, Tokens: 1}},
			Replaced:   11, ReplacedAt: 12, Forgiven: 13, Taken: 14,
			Tiers: []budget.Tier{{Limit: 0, Used: 3}, {Limit: 150, Used: 4}},
		},
		Holds: []budget.Hold{{From: 20, Until: 21, Tokens: 6}, {From: 22, Until: 22, Tokens: -6, Region: "eu"}},
	}}}
	have, err := ReadSnapshot(bytes.NewReader(written(t, want)))
	if err != nil || !reflect.DeepEqual(have.Books, want) {
		t.Errorf("have %+v, %v\nwant %+v", have.Books, err, want)
	}
}

func TestTheLogKeepsTheMarksOfANamedYearAndOfAMeter(t *testing.T) {
	change := budget.Change{Key: customer, Anchor: new(rules.Date(20260117)), MovesLonger: true}
	have := toCommand(fromCommand(budget.Command{
		Amendment: &budget.Amendment{Changes: []budget.Change{change}}, Events: []budget.Event{{ID: 1, IsMeter: true}},
	}))
	if !have.Amendment.Changes[0].MovesLonger || !have.Events[0].IsMeter {
		t.Errorf("have %+v and %+v", have.Amendment.Changes, have.Events)
	}
}

func TestAnExpiryKeepsTheRegionsThatItAwaits(t *testing.T) {
	want := budget.Command{Now: 9, Expire: 5, Awaited: []string{"eu", "us"}}
	if have := toCommand(fromCommand(want)); have.Expire != want.Expire || !reflect.DeepEqual(have.Awaited, want.Awaited) {
		t.Errorf("have %+v, want %+v", have, want)
	}
}
