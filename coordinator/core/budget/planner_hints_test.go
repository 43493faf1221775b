package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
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
