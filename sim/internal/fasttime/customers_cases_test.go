package fasttime

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/nodetest"
	model "github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// script builds a fixed scenario. Each argument is a round, and both domains begin with the same rule.
func script(rule model.Rule, rounds ...[]model.Step) model.Scenario {
	var steps []model.Step
	for i, round := range rounds {
		for _, step := range round {
			step.Round = i
			steps = append(steps, step)
		}
	}
	return model.Scenario{Rules: map[string]model.Rule{"api-v1": rule, "api-v2": rule}}.With(steps)
}

// everyoneIn gives each of a domain's customers the same step.
func everyoneIn(domain string, op model.Op, n int64) (steps []model.Step) {
	for id := 1001; id <= 1008; id++ {
		steps = append(steps, model.Step{Customer: model.Customer{Domain: domain, ID: id}, Op: op, N: n})
	}
	return steps
}

func everyone(op model.Op, n int64) []model.Step { return everyoneIn("api-v1", op, n) }

func ruleEdit(op model.Op, n int64) []model.Step {
	return []model.Step{{Customer: model.Customer{Domain: "api-v1"}, Op: op, N: n}}
}

func withoutQuorum(steps []model.Step) []model.Step {
	return append(steps, model.Step{Op: model.LoseQuorum})
}

// Each of these histories is a form of a fault that the model has found.
func TestKnownHistoriesSeeOneCounter(t *testing.T) {
	t.Parallel()
	var (
		strict      = model.Rule{Algorithm: model.FixedWindow, Limit: 1_000_000}
		bucket      = model.Rule{Algorithm: model.TokenBucket, Limit: 1_000_000}
		local       = model.Rule{Algorithm: model.FixedWindow, Limit: 1000, LocalFirst: true, Metered: true}
		strictPlans = model.Rule{Algorithm: model.FixedWindow, Limit: 1_000_000, Plans: true, FreeLimit: 10_000}
		localPlans  = strictPlans
		grab        = everyone(model.Grab, 2)
		exceed      = everyone(model.Exceed, 0)
		useAll      = everyone(model.Use, 100)
	)
	localPlans.LocalFirst = true
	for name, scenario := range map[string]model.Scenario{
		"a new customer has a low limit":      script(strict, everyone(model.SetLimit, 1000), grab, useAll),
		"a new customer has a limit of 0":     script(strict, everyone(model.SetLimit, 0), withoutQuorum(grab)),
		"a new customer has half of a bucket": script(bucket, everyone(model.SetLimit, 500_000), grab),
		"each region keeps a part of a low limit": script(strict,
			everyone(model.ImportLimit, 3000), withoutQuorum(slices.Concat(everyone(model.FirstHits, 0), grab))),
		"customers of a similar domain are erased": script(local,
			slices.Concat(everyone(model.Use, 1), everyoneIn("api-v2", model.Reserve, 50)),
			everyone(model.Erase, 0), everyoneIn("api-v2", model.Settle, 30)),
		"a plan is lowered": script(strictPlans,
			everyone(model.Use, 30), ruleEdit(model.Resize, 50_000), withoutQuorum(grab)),
		"a plan gets a temporary limit": script(strictPlans,
			everyone(model.Use, 30), everyone(model.SetTemporary, 50_000), grab),
		"a new customer's plan gets a temporary limit": script(strictPlans, everyone(model.SetTemporary, 50), grab),
		"a plan is lowered while its counter is renamed": script(strictPlans,
			everyone(model.Use, 30), slices.Concat(ruleEdit(model.RenameCounter, 0), ruleEdit(model.Resize, 50_000)), grab),
		"the temporary limit of a plan ends": script(strictPlans,
			everyone(model.SetTemporary, 5_000_000), everyone(model.Use, 30), everyone(model.EndTemporary, 0), grab),
		"usage is imported with a balance": script(localPlans,
			everyone(model.ImportUsed, 99), everyone(model.ImportBalance, 5), exceed, useAll),
		"a customer with a balance returns to their plan": script(localPlans,
			everyone(model.Use, 99), everyone(model.TopUp, 6), everyone(model.SwitchPlan, 0),
			slices.Concat(everyone(model.SwitchPlan, 0), exceed), useAll),
		"a budget with temporary limits gets a name": script(strict,
			everyone(model.SetTemporary, 0), ruleEdit(model.AddMeter, 0), grab, everyone(model.EndTemporary, 0), useAll),
		"a plan with temporary limits is renamed": script(strictPlans,
			everyone(model.SetTemporary, 5_000_000), everyone(model.Use, 30), ruleEdit(model.Rename, 0), useAll, exceed),
		"a bucket covers a request before a refund to the balance": script(bucket,
			everyone(model.TopUp, 500_000), everyone(model.Reserve, 100), everyone(model.SetLimit, 5_000_000),
			everyone(model.Use, 0), everyone(model.Settle, 0), useAll),
		"a plan is disabled before a late cost": script(strictPlans,
			everyone(model.Reserve, 30), ruleEdit(model.Resize, 0), everyone(model.Settle, 200)),
		"a balance is spent under a strict plan of 0": script(strictPlans,
			ruleEdit(model.Resize, 0), exceed, everyone(model.TopUp, 500), useAll, exceed),
		"a balance is spent under a local-first plan of 0": script(localPlans,
			everyone(model.Use, 30), ruleEdit(model.Resize, 0), everyone(model.TopUp, 500), useAll, exceed),
		"a temporary limit of 0 comes before a late cost": script(local,
			everyone(model.Reserve, 30), everyone(model.SetTemporary, 0), everyone(model.Settle, 200)),
		"a top-up is reversed under a hold": script(local,
			everyone(model.TopUp, 500), everyone(model.Reserve, 100), everyone(model.TopUp, -500),
			slices.Concat(everyone(model.Settle, 80), exceed)),
		"a downgrade whose first request is denied": script(strictPlans,
			slices.Concat(everyone(model.Use, 100), everyone(model.SwitchPlan, 0)),
			withoutQuorum(append(everyone(model.Grab, 1), model.Step{Op: model.EndMonth}))),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if played := playCustomers(t, scenario); len(played.findings) > 0 {
				t.Errorf("%v\n%s", played.findings[0], played.commands)
			}
		})
	}
}

func TestLowCustomLimitsLeaveAClusterIdle(t *testing.T) {
	t.Parallel()
	idleEntries := func(rule model.Rule, limit int64) (entries uint64) {
		afterCustomers(t, script(rule, everyone(model.SetLimit, limit)), func(s *shop) {
			if found := s.findings(); len(found) > 0 {
				s.t.Fatal(found)
			}
			leader := nodetest.Of(s.leader().node)
			before := leader.Status().Applied
			time.Sleep(10 * time.Second)
			entries = leader.Status().Applied - before
		})
		return entries
	}
	for _, localFirst := range []bool{false, true} {
		rule := model.Rule{Algorithm: model.FixedWindow, Limit: 1_000_000, LocalFirst: localFirst}
		usual := idleEntries(rule, 500_000)
		if low := idleEntries(rule, 3000); low > usual+10 {
			t.Errorf("local-first %t: %d log entries in 10 s, but %d with high limits", localFirst, low, usual)
		}
	}
}
