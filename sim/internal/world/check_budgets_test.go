package world

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A token bucket that returns refills for the time without it, at the limit that its key has at that moment.
func TestTheBudgetCheckerSeesEachConfigurationOfAnEntry(t *testing.T) {
	const day = 24 * 3600 * quota.Second
	w := newShop(t, "unit: day, requests_per_unit: 100", "eu", "us")
	commit := func(ops ...ledger.Op) {
		w.leaders[len(w.leaders)-1].propose(ops, func([]error) {})
		w.pass(10 * quota.Second)
	}
	key := w.keys[0].account
	commit(ledger.SetLimits{Set: []ledger.KeyLimit{{KeyLimit: quota.KeyLimit{Key: key, Requests: 200, Per: day}}}})
	if !w.admits(w.region("eu").agents[0], 180) {
		t.Fatal("the temporary limit is not in effect")
	}
	w.pass(5 * quota.Second)
	commit(ledger.SetRules{Sources: []quota.Source{{Text: "{domain: shop, descriptors: []}"}}})
	w.skip(day)
	w.pass(10 * quota.Second)
	commit(ledger.SetRules{Sources: w.plan.Rules}, ledger.SetLimits{Remove: w.truth.Current().Limits})
	if !w.admits(w.region("eu").agents[0], 50) {
		t.Fatal("the bucket has not refilled")
	}
	w.pass(5 * quota.Second)
	if broken(w) != "" {
		t.Errorf("have %v", w.audit.violations)
	}
}

func TestAFailedAssertionOfTheBooksIsAViolation(t *testing.T) {
	w := newShop(t, "unit: day, requests_per_unit: 100", "eu", "us")
	key := w.keys[0].account
	w.leaders[len(w.leaders)-1].amend(budget.Change{Key: key, Limit: new(100 * quota.Token)})
	w.pass(2 * quota.Second)
	w.truth.Books().Accounts()[0].Customer.Record.Version++ // copies of an account share its record
	w.pass(2 * quota.Second)
	all := w.audit.violations
	if len(all) == 0 || all[0].Promise != "Books" || !strings.Contains(all[0].What, string(key)) {
		t.Errorf("have %v, want a violation of Books that names %s", all, key)
	}
}
