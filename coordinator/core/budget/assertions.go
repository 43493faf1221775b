package budget

import (
	"errors"
	"flag"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// In quorate's own tests and simulations, the books check their invariants after each command, so that a fault shows
// where it happens, and not in an invoice a month later. A server never does: a panic there would stop all replicas at
// the same log entry. Nor do the tests of users who import quorate.

const (
	// assertedAccounts is how many accounts are checked after a command, besides those that it has touched. In larger
	// books, the shards take turns.
	assertedAccounts = 64
	// assertSnapshotEvery is the number of commands between two trials of a snapshot, which cost far more than the rest.
	assertSnapshotEvery = 64
)

// assertions is the state of those checks.
type assertions struct {
	// report is nil if they are off.
	report   func(error)
	commands int
}

// Assert has the books pass each broken invariant to report, or check nothing if that is nil. It is for the simulator.
// By default, they check nothing, unless the program has called AssertInTests.
func (b *Books) Assert(report func(error)) { b.assertions.report = report }

// isOwnTest is set by AssertInTests.
var isOwnTest bool

// AssertInTests has all books of this program panic on a broken invariant, except in benchmarks. quorate's own test
// packages call it from an init function.
func AssertInTests() { isOwnTest = true }

// defaultAssertions recognizes a benchmark by its flag, because a pure package may not import package testing.
func defaultAssertions() assertions {
	if !isOwnTest {
		return assertions{}
	}
	if bench := flag.Lookup("test.bench"); bench != nil && bench.Value.String() != "" {
		return assertions{}
	}
	return assertions{report: func(err error) { panic(err) }}
}

// endCommand follows each call of Post and Follow.
func (b *Books) endCommand(c cause) {
	b.recordChanges(c)
	if b.assertions.report != nil {
		b.assertAll()
	}
}

func (b *Books) assertAll() {
	b.assertions.commands++
	b.assertSomeAccounts()
	if len(b.classes) <= assertedAccounts {
		b.assert(b.checkLoneCaps())
	}
	if b.Len() > assertedAccounts {
		return
	}
	b.assert(b.checkTotals())
	if b.assertions.commands%assertSnapshotEvery == 0 {
		b.assert(b.checkSnapshot())
	}
}

func (b *Books) assert(err error) {
	if err != nil {
		b.assertions.report(fmt.Errorf("an assertion of the books fails: %w", err))
	}
}

func (b *Books) assertSomeAccounts() {
	left := assertedAccounts
	for i := range usage.Shards {
		for _, a := range b.shards[(b.assertions.commands+i)%usage.Shards].accounts.all {
			if left == 0 {
				return
			}
			left--
			b.assertAccount(a)
		}
	}
}

func (b *Books) assertAccount(a *account) {
	err := errors.Join(b.checkDerived(a), a.checkStored(), a.checkPeriods(&b.accountContext), b.checkCaps(a))
	if err != nil {
		b.assert(fmt.Errorf("account %s: %w", a.key, err))
	}
}

// checkDerived checks what the books derive from an account (books_accounts.go).
func (b *Books) checkDerived(a *account) error {
	s := &b.shards[a.shard]
	switch due := a.dueAt(&b.accountContext); {
	case a.sum != a.digest(a.key):
		return errors.New("it has changed since its digest was stored")
	case b.account(a.key) != a:
		return errors.New("the index lacks it")
	case b.isBehind(a) && !b.lag.Shards.Has(int(a.shard)):
		return errors.New("it is behind the rules, and its shard is not")
	case due < s.due:
		return fmt.Errorf("it is due for a rollover at %d, and its shard only at %d", due, s.due)
	case a.firstExpiry() < s.firstExpiry:
		return fmt.Errorf("a hold expires at %d, and the first of its shard at %d", a.firstExpiry(), s.firstExpiry)
	}
	return nil
}

// checkCaps checks R7 and R8: the regions' allowances fit into what an account has left, or else each line that has one
// will cut it with its next batch. Older cluster versions left some of that to the planner. The old names of a renamed
// budget do not count, because regions hold allowances under them for a while after their last use.
func (b *Books) checkCaps(a *account) error {
	if b.cfg.Cluster < quota.OldestVersion || b.isBehind(a) || a.limit == nil {
		return nil
	}
	classes := b.classesOf(nil, a.key, a)
	left := max(0, a.grantableAt(&b.accountContext))
	if b.granted(a.place, classes) <= left {
		return nil
	}
	for _, r := range b.regions {
		booked := &r.lines[a.shard]
		_, isListed := booked.overgranted.keys[a.key]
		if n := booked.allowance(a.place, classes, present); n > 0 && !isListed && !booked.stale {
			return fmt.Errorf("its allowances exceed the %v that it has left, and %s keeps its %v", left, r.name, n)
		}
	}
	return nil
}

// checkLoneCaps checks that no line can serve a lone key from a larger default (lone_keys.go), unless its next batch
// will end that.
func (b *Books) checkLoneCaps() error {
	if b.cfg.Cluster < quota.CommandsVersion {
		return nil
	}
	for _, c := range b.classes {
		if c.Only == "" {
			continue
		}
		for _, r := range b.regions {
			if booked := &r.lines[usage.ShardOf(c.Only)]; !booked.stale && b.lacksLoneCap(booked, c.Only) {
				return fmt.Errorf("%s lacks a per-key allowance for the lone key %s", r.name, c.Only)
			}
		}
	}
	return nil
}

// checkStored checks that a snapshot can have the account.
func (a *account) checkStored() error {
	c := a.customerOrZero()
	switch stored := a.shared(a.key, a.edition); {
	case stored.invalid():
		return fmt.Errorf("a restore would reject it: %+v with %+v", stored, *c)
	case a.planID != a.statement.Newest.id():
		return fmt.Errorf("it has the plan %d, and its statement %d", a.planID, a.statement.Newest.id())
	case c.Record != nil && len(c.Former) > 0:
		return errors.New("it has a record, and the top-ups of a removed one")
	}
	return nil
}

// checkPeriods checks that the periods do not overlap (V1), and that their statements add up.
func (a *account) checkPeriods(t *accountContext) error {
	if unpaid := a.unpaid(); unpaid > 0 {
		return fmt.Errorf("its balance has yet to pay %v", unpaid)
	}
	var end quota.Micros
	for _, p := range a.customerOrZero().Closed {
		if err := p.check(end); err != nil {
			return err
		}
		end = p.End
	}
	if !a.hasPeriod() {
		return nil
	}
	return a.restated().runningPeriod(t).check(end)
}

// check checks a period that follows one with some end.
func (p Period) check(previousEnd quota.Micros) error {
	switch overage := p.TotalOverage(); {
	case p.Start < previousEnd:
		return fmt.Errorf("the period %+v overlaps one that ends at %d", p, previousEnd)
	case overage.Tokens < 0 || overage.Carry < 0:
		return fmt.Errorf("the period %+v has included and paid more than it has charged", p)
	}
	return nil
}

// checkTotals checks the sums over all accounts.
func (b *Books) checkTotals() error {
	var sum uint64
	counted := totals{overrides: b.totals.overrides} // which count leaves out
	for i := range b.shards {
		for _, a := range b.shards[i].accounts.list {
			if a != nil {
				sum += a.sum
				counted.count(a, 1)
			}
		}
	}
	switch {
	case sum != b.sum:
		return errors.New("the digests of the accounts do not add up to their stored sum")
	case counted != b.totals:
		return fmt.Errorf("the accounts add up to %+v, and the stored totals are %+v", counted, b.totals)
	}
	return nil
}

// checkSnapshot checks all stored digests at once, such as those of lines and events: a restore computes them anew.
func (b *Books) checkSnapshot() error {
	restored, err := Restore(b.Snapshot(), b.cfg)
	if err != nil {
		return err
	}
	if restored.Hash() != b.Hash() {
		return errors.New("their snapshot has another hash, so a stored digest is stale or the snapshot lacks something")
	}
	return nil
}
