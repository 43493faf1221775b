package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Regions hold an empty hint while no rule counts a customer. A snapshot does not say when their rule came back.
func TestALeaderFromASnapshotSendsTheTermsOfARuleThatCameBack(t *testing.T) {
	const plans = `
domain: shop
descriptors:
- key: team
  rate_limit: &plan {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
- {key: user, rate_limit: *plan}
`
	w := newWorldAt(t, quota.NewestVersion, 1, plans, "eu", "us")
	w.pass(quota.Second)
	k := w.check(0, user("ann")).Key
	setLimit := func(limit quota.Tokens) {
		if err := w.amend(Change{Key: k, Limit: &limit}); err != nil {
			t.Fatal(err)
		}
		w.pass(2 * resendMargin)
	}
	setLimit(tokens(900))
	w.edit(strings.Replace(plans, "key: user", "key: usr", 1))
	w.pass(quota.Second)
	setLimit(tokens(800))
	for _, s := range w.sites { // their marks are now newer than the account
		s.reporter.Nudge(usage.All)
	}
	w.pass(2 * quota.Second)
	if have := w.regionsWithHint(k); len(have) > 0 {
		t.Fatalf("%v have the terms without a rule", have)
	}

	w.edit(plans)
	finishEdit(t, w.books)
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil {
		t.Fatal(err)
	}
	w.books = restored
	w.elect()
	w.pass(5 * quota.Second)
	if have := w.regionsWithHint(k); len(have) != 2 {
		t.Errorf("only %v have the terms", have)
	}
}

// Ann holds 500 under Pro. Under Free, those take all of her balance, which other regions must hear of.
func TestADenialThatChangesThePlanReachesOtherRegions(t *testing.T) {
	const block = localPlans + ", algorithm: fixed_window, notify_at: [100%]"
	w, eu, us := newLocalWorld(t, planRules(block, "free=100 pro=1000"))
	under := func(plan string, cost int) usage.Check {
		a := w.check(cost, rules.Entry{Key: "plan", Value: plan}, user("ann"))
		a.Notify = true
		return a
	}
	hold := new(under("pro", 500)).Entry(tokens(500))
	hold.Until = began + w.now + day
	w.hand(hold)
	w.mustAmend(Change{Key: under("pro", 0).Key, ID: "order", TopUp: tokens(60)})
	w.pass(30 * quota.Second)
	if have := us.take(under("pro", 0)).Terms.Balance; have != tokens(60) {
		t.Fatalf("us knows of a balance of %v, want 60", have)
	}
	w.pass(5 * quota.Second)
	if eu.take(under("free", 900)).Fits {
		t.Fatal("the request is admitted")
	}
	w.pass(10 * quota.Second)
	if have := us.take(under("free", 0)).Terms.Balance; have != 0 {
		t.Errorf("us knows of a balance of %v, want 0", have)
	}
}

// An amendment and a much later batch of us wait in a stalled log. When they are applied, us counts as silent.
func TestABatchThatIsBookedDuringASilenceHidesNoEarlierChange(t *testing.T) {
	strict := limit(100, "month", "algorithm: fixed_window, enforcement: strict")
	w := newWorldAt(t, quota.NewestVersion, 1, strict, "eu", "us")
	w.pass(2 * quota.Second)
	us := w.site("us")
	k := w.check(0, user("ann")).Key
	m := &Amendment{At: began + w.now, Who: "billing", Changes: []Change{{Key: k, Limit: new(tokens(40))}}}
	amendment := w.planner.Amend(w.now, began+w.now, w.books, m)
	w.now += 2 * resendMargin
	req := usage.Request{Batches: us.lines.Seal(usage.All, usage.All, 7), Wall: began + w.now}
	round := w.planner.Receive(w.now, began+w.now, w.books, "us", &req)
	w.now += silentAfter + quota.Second
	w.post(amendment)
	w.post(round)
	us.lines.Apply(w.now, w.planner.Answer(w.now, w.books, "us", &req).Answers)
	w.pass(5 * quota.Second)
	if have := w.regionsWithHint(k); len(have) != 2 {
		t.Errorf("only %v have the terms", have)
	}
}

// us returns for one round, while the checks of eu postpone all sweeps. Then it is silent again.
func TestASecondSilenceKeepsThePendingCatchUpOfTheFirst(t *testing.T) {
	strict := limit(100, "month", "algorithm: fixed_window, enforcement: strict")
	w := newWorldAt(t, quota.NewestVersion, 1, strict, "eu", "us")
	w.pass(2 * quota.Second)
	us := w.site("us")
	us.cut = true
	w.pass(2 * silentAfter)
	k := w.check(0, user("ann")).Key
	if err := w.amend(Change{Key: k, Limit: new(tokens(40))}); err != nil {
		t.Fatal(err)
	}
	w.pass(2 * resendMargin)

	w.planner.regions["eu"].work.checking.from = 1
	req := usage.Request{Batches: us.lines.Seal(usage.All, usage.All, 7), Wall: began + w.now}
	w.post(w.planner.Receive(w.now, began+w.now, w.books, "us", &req))
	us.lines.Apply(w.now, w.planner.Answer(w.now, w.books, "us", &req).Answers)
	w.now += 2 * silentAfter
	w.planner.regions["eu"].work.endRound()

	us.cut = false
	w.pass(5 * quota.Second)
	if have := w.regionsWithHint(k); len(have) != 2 {
		t.Errorf("only %v have the terms", have)
	}
}
