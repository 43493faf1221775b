package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Accounts come, change and go only through this file. It keeps right all that follows from them: the hash, the tally,
// when a shard is due, and the copies that are being taken.

// tally counts accounts of some kinds.
type tally struct {
	records int
	// overrides are the accounts whose limits requests bring, also while the rules allow none.
	overrides int
	// uncounted are the accounts that no rule counts.
	uncounted int
	// unplaced are the accounts whose running period has refunds without a charge.
	unplaced int
	// stranded are the uncounted ones with a record or a balance, and strandedBalance is the sum of their balances.
	stranded        int
	strandedBalance quota.Tokens
}

// count adds an account with sign 1, and takes it away with -1.
func (t *tally) count(k quota.Key, a *account, sign int) {
	c := a.of()
	if c.Record != nil {
		t.records += sign
	}
	if rules.IsOverrideAccount(k) {
		t.overrides += sign
	}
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
func (b *Books) Records() int { return b.tally.records }

// HasOverrides reports whether there are accounts whose limits requests bring.
func (b *Books) HasOverrides() bool { return b.tally.overrides > 0 }

// Stranded returns how many accounts with a record or a balance no rule counts, and the sum of their balances.
func (b *Books) Stranded() (accounts int, balance quota.Tokens) {
	return b.tally.stranded, b.tally.strandedBalance
}

// account returns the account of a key, nil if there is none.
func (b *Books) account(k quota.Key) *account { return b.shards[ShardOf(k)].accounts[k] }

// peek returns a copy of the account of a key, or what a new one would be. Its slots and its customer must not be
// changed.
func (b *Books) peek(k quota.Key) account {
	if a := b.account(k); a != nil {
		return *a
	}
	return account{limit: b.limitOf(k), at: b.now, edition: b.edition}
}

// open returns the account of a key, and opens it if there is none. It is not behind.
func (b *Books) open(k quota.Key) *account {
	b.fetch(k)
	b.catchUp(k)
	a := b.account(k)
	if a == nil {
		a = &account{at: b.now}
		a.limit = b.limitFor(k, a)
		b.roll(k, a)
		b.insert(k, a)
	}
	return a
}

// insert adds the account of a key that has none.
func (b *Books) insert(k quota.Key, a *account) {
	b.keepForCopies(k, nil)
	a.edition = b.edition
	b.shards[ShardOf(k)].accounts[k] = a
	b.shards[ShardOf(k)].directory.add(k)
	b.enter(k, a)
}

// remove deletes the account of a key, if it has one.
func (b *Books) remove(k quota.Key) {
	if a := b.account(k); a != nil {
		b.leave(k, a)
		delete(b.shards[ShardOf(k)].accounts, k)
		b.shards[ShardOf(k)].directory.remove(k)
	}
}

// change lets f change an account.
func (b *Books) change(k quota.Key, a *account, f func()) {
	b.leave(k, a)
	f()
	b.enter(k, a)
}

// keepForCopies is called before the account of a key changes. a is nil if there is none.
func (b *Books) keepForCopies(k quota.Key, a *account) {
	for _, c := range b.copies {
		c.save(k, a)
	}
}

func (b *Books) leave(k quota.Key, a *account) {
	b.keepForCopies(k, a)
	b.sum -= a.digest(k)
	b.tally.count(k, a, -1)
}

func (b *Books) enter(k quota.Key, a *account) {
	b.sum += a.digest(k)
	b.tally.count(k, a, 1)
	if due := b.dueAt(a); due != never {
		s := &b.shards[ShardOf(k)]
		s.due = min(s.due, due)
	}
}

func (a *account) digest(k quota.Key) uint64 {
	h := digest(k, int64(a.chosen), int64(a.used), int64(a.at))
	for _, s := range a.slots {
		h = mix(mix(h, int64(s.At)), int64(s.Tokens))
	}
	for _, s := range a.timeline {
		h = digest("made", int64(h), int64(s.From), int64(s.To), int64(s.Net))
	}
	h = later(h, int64(a.chosenAt))
	if a.customer != nil {
		h = a.customer.digest(h)
	}
	if a.hasPeriod() {
		h = mix(a.period.digest(h), int64(a.period.Calendar))
	}
	return h
}

// keepIDs is how long an account is kept only for the ids of its top-ups.
const keepIDs = 400 * 24 * 3600 * quota.Second

// matters reports whether an account has something that a new one would lack, besides its count and such ids.
func (a *account) matters() bool {
	refusedInPeriod := a.period.End != 0 && a.of().Refused != 0
	return a.period.Charged != 0 || refusedInPeriod || a.unplacedAt(never) > 0 || a.of().matters()
}

// isSpare reports whether an account has nothing that must be kept.
func (b *Books) isSpare(a *account) bool {
	c := a.of()
	age := b.now - a.at
	switch {
	case len(c.Former) > 0 && age < keepIDs, len(c.Waiting) > 0 && age < RefundWait:
		return false
	case a.limit != nil:
		return b.used(a) == 0 && !a.matters()
	case c.Record != nil || c.Balance != 0:
		return false
	case a.period.Charged != 0: // its period is yet to be invoiced, also if no calendar ends it
		return false
	}
	return !a.matters() || age >= keepUninvoiced
}

// Uncounted returns the keys of a shard that no rule counts, and whose accounts have something, in no particular order.
func (b *Books) Uncounted(shard int) (keys []quota.Key) {
	if b.tally.uncounted == 0 {
		return nil
	}
	for k, a := range b.shards[shard].accounts {
		if a.limit == nil && (a.used > 0 || a.matters()) {
			keys = append(keys, k)
		}
	}
	return keys
}
