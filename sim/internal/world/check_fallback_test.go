package world

import (
	"fmt"
	"maps"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// proposing returns the booking of a line with some default allowances.
func proposing(defaults ...usage.Allowance) budget.Booking {
	return budget.Booking{Wishes: usage.Table{Defaults: defaults}}
}

func TestOnlyDefaultsThatTheRunHasAddedCountAsRandom(t *testing.T) {
	planners := usage.Allowance{Name: "day", Tokens: 900}
	day := func(n quota.Tokens) usage.Allowance { return usage.Allowance{Name: "day", Tokens: n} }
	month := usage.Allowance{Name: "month", Tokens: 5}
	planned := []budget.Booking{proposing(planners), proposing()}

	var s standingBounds
	for _, step := range []struct {
		reason   string
		tampered []budget.Booking
		want     map[string]quota.Tokens
	}{
		{"the planner's own proposal", planned, nil},
		{"an added one", []budget.Booking{proposing(planners, day(7)), proposing()}, map[string]quota.Tokens{"day": 7}},
		{
			"a lower one, and another class in another line",
			[]budget.Booking{proposing(planners, day(3)), proposing(month)},
			map[string]quota.Tokens{"day": 7, "month": 5},
		},
	} {
		s.noteRandomDefaults(planned, step.tampered)
		if !maps.Equal(s.randomDefaults, step.want) {
			t.Errorf("%s: have %v, want %v", step.reason, s.randomDefaults, step.want)
		}
	}
}

// askOfFirstKey returns an ask without a cost.
func askOfFirstKey(w *World) usage.Check {
	k := w.keys[0].account
	_, l := w.truth.Current().Rules().BudgetOf(k)
	return usage.Check{Key: k, Class: l.Class(), Limit: l.Burst}
}

func TestTheBoundOfAStandingAllowance(t *testing.T) {
	const daily = "unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, standing_share: 0.5}"
	w := begun(t, nearby(daily, 2, 2))
	ask := new(askOfFirstKey(w))
	want := func(reason string, a *usage.Check, tokens quota.Tokens) {
		t.Helper()
		if have := w.mostStanding("us", a); have != tokens {
			t.Errorf("%s: have %v, want %v", reason, have, tokens)
		}
	}
	drawDefault := func(tokens quota.Tokens) {
		drawn := proposing(usage.Allowance{Name: ask.Class, Tokens: tokens})
		w.budgets.standing.noteRandomDefaults([]budget.Booking{proposing()}, []budget.Booking{drawn})
	}

	want("half of the limit stands in two regions", ask, 250*quota.Token)
	larger := *ask
	larger.Limit = 4000 * quota.Token
	want("a larger plan", &larger, 1000*quota.Token)
	drawDefault(100 * quota.Token)
	want("a random default below the share", ask, 250*quota.Token)
	drawDefault(600 * quota.Token)
	want("a random default above the share", ask, 600*quota.Token)
	unknown := *ask
	unknown.Class = "another"
	want("a class that no rules have had", &unknown, quota.MaxTokens)
}

// A request may look at a budget under older rules, and then charge it from memory under a rule in shadow mode.
func TestALookIsTakenForTheCheckOfAChargeUnlessItsRuleIsInShadowMode(t *testing.T) {
	for _, tt := range []struct {
		isShadow   bool
		wantBroken string
	}{{false, "Part"}, {true, ""}} {
		p := nearby("", 2, 2)
		p.Rules[0].Text = fmt.Sprintf(`
domain: shop
descriptors:
  - {key: user, shadow_mode: %t, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
`, tt.isShadow)
		w := begun(t, p)
		charge := askOfFirstKey(w)
		charge.Cost = quota.Token
		charge.MaxUsed = quota.MaxTokens
		r := w.regions[0].agents[0].rounds

		// The look has passed a need that no agent's part covers. The charge itself is unchecked.
		r.judged[charge.Key] = judgement{caller: w.callerNow(), at: r.now(), need: charge.Limit}
		reporter{r}.TakeInMemory(0, []usage.Check{charge}, true)
		if have := broken(w); have != tt.wantBroken {
			t.Errorf("shadow mode %t: have %q broken, want %q", tt.isShadow, have, tt.wantBroken)
		}
	}
}

func TestChargesInMemoryUseUpAnAgentsPartForOneWindow(t *testing.T) {
	const day = 24 * 3600 * quota.Second
	spent := spentFromMemory{tokens: 12 * quota.Token, lastAt: day}
	for reason, tt := range map[string]struct {
		ask  usage.Check
		want quota.Tokens
	}{
		"within the window":      {usage.Check{Made: 2*day - 1, Expires: day}, spent.tokens},
		"a window later":         {usage.Check{Made: 2 * day, Expires: day}, 0},
		"a bucket has no window": {usage.Check{Made: 9 * day}, spent.tokens},
	} {
		if have := spent.inWindowOf(&tt.ask); have != tt.want {
			t.Errorf("%s: have %v, want %v", reason, have, tt.want)
		}
	}
}
