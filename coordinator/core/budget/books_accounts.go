package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// All inserts, updates and deletes of accounts go through this file, which keeps the derived state consistent: the
// state hash, the counters, each shard's next rollover time, the snapshots in progress, and the change feed. An update
// subtracts the account's contribution (leave), changes it, and adds it again (enter), so nothing needs a scan of all
// accounts.

// totals holds running counts of accounts, for metrics and for checks that cannot afford a scan.
type totals struct {
	records int
	// overrides counts the accounts whose limit came with a request, even if the rules no longer allow that.
	overrides int
	// uncounted counts the accounts to which no rule applies.
	uncounted int
	// unplaced are the accounts whose running period has refunds without a charge.
	unplaced int
	// stranded are the uncounted ones with a record or a balance, and strandedBalance is the sum of their balances.
	stranded        int
	strandedBalance quota.Tokens
}

// count adds an account with sign 1, and takes it away with -1.
func (t *totals) count(a *account, sign int) {
	c := a.customerOrZero()
	if c.Record != nil {
		t.records += sign
	}
	// never is the largest time, so this includes the refunds that still wait for their charge. The result must not
	// depend on the clock, or leave would not subtract what enter has added.
	if a.unplacedAt(never) > 0 {
		t.unplaced += sign
	}
	if a.limit != nil {
		return
	}
	t.uncounted += sign
	if c.Record != nil || c.Balance != 0 {
		t.stranded += sign
		t.strandedBalance += quota.Tokens(sign) * c.Balance
	}
}

// Records returns the number of records.
func (b *Books) Records() int { return b.totals.records }

// HasOverrides reports whether any account has a limit that came with a request, instead of from a rule.
func (b *Books) HasOverrides() bool { return b.totals.overrides > 0 }

// Stranded returns the number of accounts that have a record or a balance but no rule, and the sum of their balances.
func (b *Books) Stranded() (accounts int, balance quota.Tokens) {
	return b.totals.stranded, b.totals.strandedBalance
}

// Unplaced returns how many accounts have refunds without a charge in their running period.
func (b *Books) Unplaced() int { return b.totals.unplaced }

// peek returns a copy of the account of a key, or what a new one would be. Its slots and its customer must not be
// changed.
func (b *Books) peek(k quota.Key) account { return *b.view(k) }

// view is peek without the copy. Read only.
func (b *Books) view(k quota.Key) *account {
	if a := b.account(k); a != nil {
		return a
	}
	return &account{
		place: placeWithoutRow(k), limit: b.limitOf(k), at: b.now, edition: b.edition, sums: b.behaviour.sumRange(),
	}
}

// caughtUp applies a pending edit of the rules to a key, and returns its account, or nil.
func (b *Books) caughtUp(k quota.Key) *account {
	b.catchUpSourcesOf(k)
	b.catchUp(k)
	return b.account(k)
}

// open is caughtUp, but creates the account if necessary.
func (b *Books) open(k quota.Key) *account {
	a := b.caughtUp(k)
	if a == nil {
		a = &account{at: b.now}
		date := b.dateForNew(k)
		a.inherited = date.inheritedBy(a)
		a.limit = b.limitFor(k, a)
		b.noteEvents(k, a.rollOver(&b.accountContext))
		a.startWith(&b.accountContext, date.holder)
		b.insert(k, a)
	}
	return a
}

// insert adds the account of a key that has none.
func (b *Books) insert(k quota.Key, a *account) {
	b.load(k, a)
	b.touchNew(a)
}

// load is insert for the accounts of a snapshot, which are no changes.
func (b *Books) load(k quota.Key, a *account) {
	b.keepForCopies(k, nil)
	a.edition = b.edition
	a.sums = b.behaviour.sumRange()
	a.place = placeWithoutRow(k)
	b.shards[a.shard].accounts.add(a)
	b.shards[a.shard].directory.add(a.place)
	b.byKey.add(a.place)
	for _, r := range b.regions {
		r.lines[a.shard].perKey.move(place{key: k}, a.place)
	}
	if rules.IsOverrideAccount(k) {
		b.totals.overrides++
	}
	b.enter(k, a)
}

// remove deletes the account of a key, if it has one.
func (b *Books) remove(k quota.Key) {
	if a := b.account(k); a != nil {
		b.leave(a)
		if rules.IsOverrideAccount(k) {
			b.totals.overrides--
		}
		for _, r := range b.regions {
			r.lines[a.shard].perKey.move(a.place, place{key: a.key})
		}
		b.byKey.remove(a.place)
		b.shards[a.shard].directory.remove(a.place)
		b.shards[a.shard].accounts.remove(a)
	}
}

// change lets f change an account, and brings its statement up to date.
func (b *Books) change(k quota.Key, a *account, f func()) {
	b.leave(a)
	f()
	a.restate()
	b.enter(k, a)
}

// apply is change for an operation that returns events.
func (b *Books) apply(k quota.Key, a *account, operation func() []Event) {
	b.change(k, a, func() { b.noteEvents(k, operation()) })
}

// noteEvents gives the events of an account its key, and notes them for the queue.
func (b *Books) noteEvents(k quota.Key, events []Event) {
	for _, e := range events {
		e.Key = k
		b.events.note(e)
	}
}

// keepForCopies lets the snapshots in progress save an account before it changes. a is nil if it is about to be
// created.
func (b *Books) keepForCopies(k quota.Key, a *account) {
	for _, c := range b.copies {
		c.save(k, a)
	}
}

// leave takes an account out of the derived state, before it changes or is deleted. b.sum is no amount, but the
// accounts' part of the state hash: the sum of their digests, which may wrap around.
func (b *Books) leave(a *account) {
	b.touch(a)
	b.sum -= a.sum
	b.totals.count(a, -1)
}

// enter adds an account to the derived state. due is when it next needs a rollover, usually the end of its period, or
// never. The shard keeps the earliest such time. leave does not raise that again: one that is too early only costs a
// scan, in which rollOverShard recomputes it.
func (b *Books) enter(k quota.Key, a *account) {
	a.sum = a.digest(k)
	b.sum += a.sum
	b.totals.count(a, 1)
	s := &b.shards[a.shard]
	s.due = min(s.due, a.dueAt(&b.accountContext))
	s.firstExpiry = min(s.firstExpiry, a.firstExpiry())
}

// Uncounted returns the keys of a shard that have usage or billing state but no rule, in no particular order.
func (b *Books) Uncounted(shard int) (keys []quota.Key) {
	if b.totals.uncounted == 0 {
		return nil
	}
	for k, a := range b.shards[shard].accounts.all {
		if a.limit == nil && (a.used > 0 || a.matters()) {
			keys = append(keys, k)
		}
	}
	return keys
}
