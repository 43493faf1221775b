package world

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const monthlyHundred = "unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window"

func TestOnlyAColdStartMayOverdrawABudget(t *testing.T) {
	for name, tc := range map[string]struct {
		setting string
		cost    int64
		want    string
	}{
		"by default":           {"", 1, "Exact"},
		"within its debt":      {", on_cold_start: admit", 100, ""},
		"beyond even its debt": {", on_cold_start: admit", 101, "Exact"},
	} {
		w := newShop(t, "unit: day, requests_per_unit: 100, quota: {algorithm: token_bucket"+tc.setting+"}", "eu")
		w.checkOverdraft(w.region("eu"), w.keys[0], tc.cost, 0)
		if have := broken(w); have != tc.want {
			t.Errorf("%s: have %q broken, want %q", name, have, tc.want)
		}
	}
}

func TestAMeterMaySkipOnlyARequestWhoseCallerHasLeft(t *testing.T) {
	set, err := rules.Parse(shopRules("unit: month, quota: {meter: true}"))
	if err != nil {
		t.Fatal(err)
	}
	left, cancel := context.WithCancel(t.Context())
	cancel()
	for ctx, want := range map[context.Context]string{t.Context(): "Paid", left: ""} {
		w := newShop(t, monthlyHundred+"}", "eu")
		entries := w.keys[0].Entries
		req := enforce.Request{Domain: "shop", Descriptors: []enforce.Descriptor{{Entries: entries, Hits: new(uint64(8))}}}
		d := enforce.Decision{Statuses: []enforce.Status{{Rule: set.Match("shop", entries)}}}
		tr := (&budgetWorkload{w: w}).track(w.region("eu").agents[0], req)
		tr.excuseLateAnswer(ctx, &d)
		tr.end(d, true)
		tr.checkPaid()
		if have := broken(w); have != want {
			t.Errorf("with the error %v: have %q broken, want %q", ctx.Err(), have, want)
		}
	}
}

// The fallback would admit 6, but the store is asked and denies them. The spent cost of 1 is then counted in memory.
func TestASpentCostIsNotTakenForTheProbeBeforeIt(t *testing.T) {
	w := newShop(t, monthlyHundred+", enforcement: local_first}", "eu")
	c := clerk{w.region("eu").agents[0].rounds}
	probe := budget.Ask{
		Key: w.keys[0].account, Need: quota.Whole(6), Limit: quota.Whole(100), Made: w.wall(), LocalFirst: true,
		Fallback: budget.Fallback{LocalFirst: true, Standing: quota.Whole(10)},
	}
	if !c.Alone(0, []budget.Ask{probe}, false)[0].Fits {
		t.Fatal("the fallback denies the probe")
	}
	c.Prepare(0, []budget.Ask{probe})
	c.Follow(0, []budget.Ask{probe}, []budget.Verdict{{LocalFirst: true, Used: probe.Limit}}, false)
	spent := probe
	spent.Need = 0
	spent.Cost = quota.Token
	spent.Most = quota.MaxTokens
	c.Alone(0, []budget.Ask{spent}, true)
	if broken(w) != "" {
		t.Error(w.audit.violations)
	}
}

func TestARemovedRegionEnforcesNoOlderLimit(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 100", "eu", "us")
	eu := w.region("eu")
	w.propose(ledger.SetRules{Sources: shopRules("unit: minute, requests_per_unit: 200")}, func() {})
	for w.truth.Current().Version == eu.adoption().Version {
		w.pass(millisecond)
	}
	newest := w.truth.Current()
	limit := priceBy(newest.Rules(), w.keys[0].key, 0).Limit
	for _, r := range w.regions {
		r.adoption().Unknown = true
	}
	w.checkNoEdit(w.keys[0].key, limit, newest)
	if broken(w) != "" {
		t.Fatalf("while the regions deny everything: %v", w.audit.violations)
	}
	eu.adoption().Unknown = false
	w.checkNoEdit(w.keys[0].key, limit, newest)
	if have := broken(w); have != "Payment" {
		t.Errorf("while eu enforces the older limit: have %q broken, want Payment", have)
	}
}
