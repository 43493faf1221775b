package budget

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

func init() { AssertInTests() }

// withBilledCustomer returns a world in which ann has a record, a balance, a hold, and usage in two periods.
func withBilledCustomer(t *testing.T) (*world, *account) {
	w := newWorld(t, 1, monthly(1000), "eu")
	w.pass(quota.Second)
	k := w.entryOf(0).Key
	w.mustAmend(Change{Key: k, ID: "order", TopUp: tokens(500)})
	w.report(w.entryOf(1100))
	w.passMonth()
	w.report(w.entryOf(900), w.holdOf(10, began+w.now+hour))
	return w, w.books.account(k)
}

// brokenAfter returns the assertions that fail in some empty commands.
func (w *world) brokenAfter(commands int) (all error) {
	w.books.Assert(func(err error) { all = errors.Join(all, err) })
	for range commands {
		w.post(Command{})
	}
	return all
}

func TestEachAssertionCanFail(t *testing.T) {
	// entered keeps the derived state current, so that only one invariant is broken.
	entered := func(f func(a *account)) func(*Books, *account) {
		return func(b *Books, a *account) {
			b.leave(a)
			f(a)
			b.enter(a.key, a)
		}
	}
	for _, tc := range []struct {
		want   string
		damage func(b *Books, a *account)
	}{
		{"since its digest was stored", func(_ *Books, a *account) { a.used++ }},
		{"the index lacks it", func(b *Books, a *account) { b.byKey.remove(a.place) }},
		{"behind the rules", func(b *Books, _ *account) { b.edition++ }},
		{"due for a rollover", func(b *Books, a *account) { b.shards[a.shard].due = never }},
		{"a hold expires", func(b *Books, a *account) { b.shards[a.shard].firstExpiry = never }},
		{"a restore would reject it", entered(func(a *account) { a.used = -1 })},
		{"it has the plan 7", entered(func(a *account) { a.planID = 7 })},
		{"top-ups of a removed one", entered(func(a *account) { a.customer.Former = []TopUp{{ID: 1}} })},
		{"has yet to pay 100", entered(func(a *account) { a.period.Charged += tokens(200) })},
		{"overlaps", entered(func(a *account) { a.period.Start-- })},
		{"included and paid more", entered(func(a *account) { a.customer.Closed[0].Included++ })},
		{"and eu keeps its", func(b *Books, a *account) { b.regions[0].lines[a.shard].perKey.set(a.place, tokens(9000)) }},
		{"their stored sum", func(b *Books, _ *account) { b.sum++ }},
		{"the stored totals", func(b *Books, _ *account) { b.totals.records++ }},
	} {
		w, a := withBilledCustomer(t)
		tc.damage(w.books, a)
		if err := w.brokenAfter(1); !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("have %v, want %q", err, tc.want)
		}
	}
}

func TestATrialOfASnapshotFindsAnyStaleDigest(t *testing.T) {
	for what, sum := range map[string]func(b *Books) *uint64{
		"defaults":           func(b *Books) *uint64 { return &b.regions[0].lines[3].defaults.sum },
		"per-key allowances": func(b *Books) *uint64 { return &b.regions[0].lines[3].perKey.sum },
		"write IDs":          func(b *Books) *uint64 { return &b.regions[0].writeIDs.sum },
		"events":             func(b *Books) *uint64 { return &b.events.sum },
		"windows":            func(b *Books) *uint64 { return &b.calendars.sum },
	} {
		w, _ := withBilledCustomer(t)
		if err := w.brokenAfter(assertSnapshotEvery); err != nil {
			t.Fatal(err)
		}
		*sum(w.books)++
		if err := w.brokenAfter(assertSnapshotEvery); !strings.Contains(fmt.Sprint(err), "another hash") {
			t.Errorf("a stale digest of the %s causes %v", what, err)
		}
	}
}

func TestLargeBooksCheckTouchedAccountsAtOnceAndOthersInTurn(t *testing.T) {
	w := withRecords(t, 10*assertedAccounts, 1)
	a := w.books.account(w.books.Accounts()[0].Key)
	w.books.assertions.commands = int(a.shard) // so its shard has the last turn
	a.used++
	if err := w.brokenAfter(1); err != nil {
		t.Errorf("the first command has checked all accounts: %v", err)
	}
	w.books.touch(a)
	if w.brokenAfter(1) == nil {
		t.Error("a touched account is not checked")
	}
	if w.brokenAfter(usage.Shards) == nil {
		t.Error("an idle account never has its turn")
	}
}

func TestAUsersTestsHaveNoAssertions(t *testing.T) {
	isOwnTest = false
	defer AssertInTests()
	if NewBooks().assertions.report != nil {
		t.Error("the books assert without AssertInTests")
	}
}

func TestABrokenInvariantPanicsInOurOwnTests(t *testing.T) {
	w, a := withBilledCustomer(t)
	a.period.Window = rules.Window{}
	defer func() {
		if have := fmt.Sprint(recover()); !strings.Contains(have, string(a.key)) {
			t.Errorf("the panic does not name the account: %s", have)
		}
	}()
	w.follow()
}
