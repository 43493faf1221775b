package world

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// wantLeft checks that the auditor lets a region admit some tokens of the first key, and not one more.
func wantLeft(t *testing.T, r *region, tokens uint64, promise string) {
	t.Helper()
	w := r.w
	w.rates.Admit(r.number, w.keys[0].key, quota.Whole(tokens))
	if broken(w) != "" {
		t.Fatalf("within %d tokens: %v", tokens, w.audit.violations)
	}
	w.rates.Admit(r.number, w.keys[0].key, quota.Token)
	if have := broken(w); have != promise {
		t.Errorf("one more token breaks %q, want %s", have, promise)
	}
}

func TestAPartitionExcusesNoOtherRegionFromALowerLimit(t *testing.T) {
	w := newShop(t, "unit: second, requests_per_unit: 100", "eu", "us")
	for range 500 { // us borrows the share of eu
		w.request(w.region("us"), 0, 1, "")
		w.pass(quota.Second / 100)
	}
	w.happen(Event{Kind: plan.Cut, Region: "us"})
	w.propose(ledger.SetRules{Sources: shopRules("unit: second, requests_per_unit: 50")}, func() {})
	w.pass(2 * quota.Second)
	if h, _ := w.truth.Account(w.keys[0].key).Holding("eu"); !h.Leased {
		t.Fatal("eu has no lease")
	}
	wantLeft(t, w.region("eu"), 50, "Bound")
}

func TestHoldExcusesOnlyWhatTheRegionHolds(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 100, quota: {on_disconnect: hold}", "eu", "us")
	w.happen(Event{Kind: plan.Cut, Region: "eu"})
	w.pass(20 * quota.Second)
	wantLeft(t, w.region("eu"), 45, "Worst")
}

func TestALoneAgentIsExcusedForFortySeconds(t *testing.T) {
	w := begun(t, nearby("unit: minute, requests_per_unit: 100", 2, 2))
	eu := w.region("eu")
	for _, after := range []quota.Micros{0, 40 * quota.Second, quota.Second} {
		w.pass(after)
		w.tolerances.Happen(tolerance.StoreTimeout)
		eu.agents[0].owe(w.keys[0].key, w.keys[0].first, quota.Token)
	}
	wantLeft(t, eu, 102, "Bound")
}

func TestALoneAgentStaysExcusedWhenTheStoreFailsBeforeItsCharge(t *testing.T) {
	w := begun(t, nearby("unit: minute, requests_per_unit: 100", 2, 2))
	eu := w.region("eu")
	w.tolerances.Happen(tolerance.StoreTimeout)
	eu.agents[0].owe(w.keys[0].key, w.keys[0].first, 2*quota.Token)
	eu.fail()
	eu.agents[0].owe(w.keys[0].key, w.keys[0].first, 5*quota.Token)
	wantLeft(t, eu, 102, "Bound")
}

// The store has had no session since its reset, so its replica keeps nothing.
func TestAFailoverWithoutCountersForgivesTheDebtOfTheOldStore(t *testing.T) {
	w := begun(t, nearby("unit: hour, requests_per_unit: 100, quota: {max_debt: 5}", 2, 1))
	eu := w.region("eu")
	k := w.keys[0].key
	w.happen(Event{Kind: plan.Cut, Region: "eu"})
	eu.replicate()
	eu.reset(false)
	w.pass(2 * quota.Second)
	debt := bucket.Charge{Key: k, Tokens: 5 * quota.Token, Standing: eu.adoption().StandingAt(k, eu.time(), 0)}
	if err := eu.store.Charge(eu.time(), eu.store.State(eu.time()).Incarnation, []bucket.Charge{debt}); err != nil {
		t.Fatal(err)
	}
	w.rates.Admit(eu.number, k, debt.Tokens)
	eu.failOver(completeReplica)
	if have := w.counts["debts lost with their store"]; have != 1 || w.counts["store resets"] != 1 {
		t.Errorf("%d debts are forgiven in %d resets, want one of each", have, w.counts["store resets"])
	}
}

// The region has surrendered its share of a key that no request has been admitted for.
func TestALaggingReplicaExcusesAKeyBeforeItsFirstAdmission(t *testing.T) {
	w := begun(t, nearby("unit: hour, requests_per_unit: 100", 2, 1))
	eu := w.region("eu")
	k := w.keys[0].key + "-new"
	eu.replicate()
	eu.unreplicated.noteSpent(k, 45*quota.Token)
	eu.failOver(laggingReplica)
	if have, _ := w.rates.Headroom(k); have < 145*quota.Token || have >= 146*quota.Token {
		t.Errorf("%v tokens may exist, want the limit and the 45 that were lost", have)
	}
}

func TestUseFromMemoryBesideTheStoreNeedsAStoreFailure(t *testing.T) {
	w := begun(t, nearby("unit: minute, requests_per_unit: 100", 2, 2))
	eu := w.region("eu")
	eu.agents[0].owed[w.keys[0].key] = 5 * quota.Token
	w.rates.Admit(eu.number, w.keys[0].key, 105*quota.Token)
	if have := broken(w); have != "Excuse" {
		t.Errorf("have %q broken, want Excuse", have)
	}
}

func TestOnlyTwoEditsExcuseWhatAnAgentAdmitsOfANewKey(t *testing.T) {
	const sliding = "unit: minute, requests_per_unit: 100, quota: {algorithm: sliding_window_log"
	edits := []string{sliding + "}", sliding + ", standing_share: 0.5}"}
	for count, want := range map[int]uint64{1: 100, 2: 125} {
		w := newShop(t, "unit: minute, requests_per_unit: 100", "eu", "us")
		w.happen(Event{Kind: plan.Outage, Region: "eu"})
		for _, limit := range edits[:count] {
			w.propose(ledger.SetRules{Sources: shopRules(limit)}, func() {})
			w.pass(2 * quota.Second)
		}
		w.keys[0].key += "##log+60"
		for range 2 { // the region's share is 25
			w.region("eu").excuseTwoEdits(w.keys[0].key, 20*quota.Token)
		}
		wantLeft(t, w.region("us"), want, "Bound")
	}
}

func TestAnEditExcusesOnlyTheNextFixedWindows(t *testing.T) {
	for _, tt := range []struct {
		reason   string
		minute   quota.Micros
		admitted uint64
		fault    tolerance.Fault
		want     string
	}{
		{"a window soon after the edit", 2, 0, 0, "Liveness"},
		{"the same after a loss of data", 2, 0, tolerance.StoreLoss, ""},
		{"a later one with 90 % of what is not a share, less two tokens", 5, 79, tolerance.StoreLoss, ""},
		{"one more denial", 5, 78, tolerance.StoreLoss, "Liveness"},
	} {
		w := newShop(t, "unit: minute, requests_per_unit: 100, quota: {algorithm: fixed_window}", "eu", "us")
		w.plan.Faults.Edits = quota.Second
		w.tolerances.Happen(tolerance.Edit | tt.fault)
		at := tt.minute * 60 * quota.Second
		window := w.audit.keys[0].in(w.keys[0].window(w.unixZero + at))
		window.ideal.Offer(at, 100*quota.Token)
		window.admitted = quota.Whole(tt.admitted)
		w.checkWindows(0)
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestAStoppingAgentChargesItsDebtsAndLeavesTheRoster(t *testing.T) {
	w := newShop(t, "unit: hour, requests_per_unit: 100", "eu", "us")
	eu := w.region("eu")
	w.happen(Event{Kind: plan.Outage, Region: "eu"})
	w.request(eu, 0, 5, "")
	w.pass(quota.Second)
	eu.back()
	eu.agents[0].stop()
	if have := eu.probe(w.keys[0].key).Level.Floor(); have != 40 || len(eu.roster) > 0 {
		t.Errorf("the store has %d tokens and the agents %v, want 40 of 45 and none", have, eu.roster)
	}
}

func TestAStopLosesNoTokenWhileTheLeaderCanBeReached(t *testing.T) {
	for _, tt := range []struct {
		reason string
		end    func(a *agent)
		want   string
	}{
		{"it hands the token over", (*agent).stop, ""},
		{"it exits without doing so", (*agent).exit, "Excuse"},
		{"it exits long after an election", func(a *agent) {
			w := a.region.w
			w.elect()
			w.pass(tolerance.Recent)
			w.tolerances.Happen(tolerance.AgentStop)
			a.exit()
		}, "Excuse"},
		{"it is partitioned too", func(a *agent) {
			a.region.w.happen(Event{Kind: plan.Cut, Region: "eu"})
			a.stop()
		}, ""},
	} {
		w := newShop(t, "unit: month, requests_per_unit: 1000, quota: {on_store_failure: allow}", "eu", "us")
		eu := w.region("eu")
		w.happen(Event{Kind: plan.Outage, Region: "eu"})
		w.request(eu, 0, 1, "")
		w.pass(quota.Second)
		w.tolerances.Happen(tolerance.AgentStop)
		tt.end(eu.agents[0])
		w.pass(2 * drainTimeout)
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestOnlyAStoreFailureExcusesAnAbandonedTake(t *testing.T) {
	for fault, want := range map[tolerance.Fault]string{tolerance.StoreTimeout: "", tolerance.Partition: "Excuse"} {
		w := newShop(t, "unit: minute, requests_per_unit: 100", "eu", "us")
		w.tolerances.Happen(fault)
		eu := w.region("eu")
		eu.agents[0].owed[w.keys[0].key] = 5 * quota.Token
		eu.excuses.runsAbandoned = true
		(&take{agent: eu.agents[0], abandoned: true}).noteAbandoned(w.keys[0].key, 5*quota.Token)
		w.rates.Admit(eu.number, w.keys[0].key, 105*quota.Token)
		if have := broken(w); have != want {
			t.Errorf("after %v: have %q broken, want %q", fault, have, want)
		}
	}
}

func TestAnAbandonedTakeExcusesNoMoreThanItsCost(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 100", "eu", "us")
	w.tolerances.Happen(tolerance.StoreTimeout)
	eu := w.region("eu")
	eu.agents[0].owed[w.keys[0].key] = 30 * quota.Token
	eu.excuses.runsAbandoned = true
	(&take{agent: eu.agents[0], abandoned: true}).noteAbandoned(w.keys[0].key, 2*quota.Token)
	wantLeft(t, eu, 102, "Bound")
}

func TestAFrozenClockExcusesOnlyItsRegionAndItsTime(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 600", "eu", "us")
	eu := w.region("eu")
	us := w.region("us")
	eu.outage(30*quota.Second, true)
	for _, step := range []struct {
		reason string
		after  quota.Micros
		want   bool
	}{
		{"its session would still be alive", quota.Second, false},
		{"its session would be over", 20 * quota.Second, true},
		{"it has a new session", 25 * quota.Second, false},
	} {
		w.pass(step.after)
		if eu.overdue() != step.want || us.overdue() {
			t.Errorf("%s: eu is overdue: %v, and us: %v", step.reason, eu.overdue(), us.overdue())
		}
	}
}

func TestAToleranceWithoutItsFaultsFailsTheRun(t *testing.T) {
	w := begun(t, quiet(10, ""))
	w.region("eu").reset(true)
	w.tolerances.Apply(tolerance.LostDebt, w.keys[0].key)
	if have := broken(w); have != "" {
		t.Fatalf("%s is broken, although a store has lost its data", have)
	}
	w.tolerances.Apply(tolerance.Restored, w.keys[0].key)
	if have := broken(w); have != "Excuse" {
		t.Errorf("have %q broken without a restore, want Excuse", have)
	}
}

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
	c := reporter{w.region("eu").agents[0].rounds}
	probe := usage.Check{
		Key: w.keys[0].account, Need: quota.Whole(6), Limit: quota.Whole(100), Made: w.wall(), LocalFirst: true,
		Fallback: usage.Fallback{LocalFirst: true, Standing: quota.Whole(10)},
	}
	if !c.TakeInMemory(0, []usage.Check{probe}, false)[0].Fits {
		t.Fatal("the fallback denies the probe")
	}
	c.Prepare(0, []usage.Check{probe})
	c.Follow(0, []usage.Check{probe}, []usage.Verdict{{LocalFirst: true, Used: probe.Limit}}, false)
	spent := probe
	spent.Need = 0
	spent.Cost = quota.Token
	spent.MaxUsed = quota.MaxTokens
	c.TakeInMemory(0, []usage.Check{spent}, true)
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

func TestACustomersOldLimitIsExcusedUntilARoundIsAnswered(t *testing.T) {
	w := newShop(t, "unit: month, requests_per_unit: 100", "eu", "us")
	eu := w.region("eu")
	isExcused := func() bool { return eu.lastingFaults()&tolerance.CustomerEdit != 0 }
	w.pass(5 * quota.Second)
	if isExcused() {
		t.Error("a healthy region is excused")
	}
	rounds := eu.agents[0].rounds
	rounds.open = &agentloop.Round{Request: &usage.Request{}}
	rounds.end(rounds.open, nil, errNoAnswer)
	if !isExcused() {
		t.Error("the region is not excused after a lost answer")
	}
	w.request(eu, 0, 1, "")
	w.pass(5 * quota.Second)
	if isExcused() {
		t.Error("the region is still excused after an answer")
	}
}
