package ledger

import "github.com/quorate/quorate/coordinator/quota"

// MaxAccounts bounds the number of accounts, and so the memory of each node. A region needs an account for each key of
// which it has more than its standing share. One region may cause at most half of all accounts, so that it cannot
// starve the others. For further keys it has only its standing shares.
//
// An account counts until its pool is full again, even if the region has returned its lease. A long key counts as
// several accounts, because agents choose the keys of overrides, and so their length.
const MaxAccounts = 1_000_000

// accountTable holds all accounts of a ledger, with running totals over them, so that the state hash and the bounds
// need no scan. To keep the totals right, change an account of the table only between uncount and count.
type accountTable struct {
	byKey       map[quota.Key]*Account
	unseen      map[string]*Account // by limit, see frozen_unseen.go
	splits      *splits             // of the configurations in use
	maxAccounts int                 // how many accounts there may be
	// version is the cluster version.
	version quota.ClusterVersion
	// removed indexes the accounts in unseen whose rules are gone, by the limit that counts their keys now.
	removed map[string][]removedRule
	journal journal
	census  censusState

	sum       uint64         // of the hashes of all accounts
	overdrawn int            // how many accounts are overdrawn
	beyond    map[string]int // by region, see Ledger.Beyond
}

func (t *accountTable) full() bool                 { return len(t.byKey) >= t.maxAccounts }
func (t *accountTable) fullFor(region string) bool { return t.beyond[region] >= t.maxAccounts/2 }

// all yields the accounts of keys, and then those of unseen keys, each in no fixed order.
func (t *accountTable) all(yield func(*Account) bool) {
	for _, a := range t.byKey {
		if !yield(a) {
			return
		}
	}
	for _, u := range t.unseen {
		if !yield(u) {
			return
		}
	}
}

// change runs f, which changes the leases or the level of an account, and keeps the table's totals right.
func (t *accountTable) change(a *Account, now moment, f func()) {
	t.uncount(a)
	a.change(now, f)
	t.count(a)
}

// count adds an account to the sums, and uncount takes it out.
func (t *accountTable) count(a *Account) {
	a.sum = digestOf(a)
	t.sum += a.sum
	t.countBy(a, 1)
}

func (t *accountTable) uncount(a *Account) {
	t.sum -= a.sum
	t.countBy(a, -1)
}

// countBy adds an account to the counters overdrawn and beyond if n is 1, and takes it out if n is -1. In beyond, it
// counts for its owner, and for each other region that has more than its standing share. Each full KiB of the key
// counts as one more account, so a key of 2.5 KiB counts as three.
func (t *accountTable) countBy(a *Account, n int) {
	if a.Overdrawn() {
		t.overdrawn += n
	}
	n *= 1 + len(a.Key)>>10
	if a.owner != "" {
		t.beyond[a.owner] += n
	}
	for i := range a.held {
		if h := &a.held[i]; h.Region != a.owner && h.Beyond(a.Share(h.Region)) {
			t.beyond[h.Region] += n
		}
	}
}

// resplit follows a change of the roster. It recomputes each account's split (its limit and standing shares), adjusts
// the pools whose split has changed, and records the step in the journal. For used, see splitChange.
func (t *accountTable) resplit(now moment, used bool) {
	moved := map[*split]*split{}
	for _, a := range t.byKey {
		next := moved[a.split]
		if next == nil {
			next = t.splits.next(a)
			if used && !a.split.Override { // the same limits count all its keys, as before
				moved[a.split] = next
			}
		}
		if next.value == a.split.value {
			a.split = next
			continue
		}
		t.uncount(a)
		e := splitChange{a.split, next, now, used, t.version}
		if !hasGenerations(t.version) {
			expectReturn(a, e)
		}
		a.pool().adopt(a, e)
		t.count(a)
	}
	t.resplitGuesses(now, used)
	was := t.journal.config
	if hasJournal(t.version) {
		t.journal.note(t.splits.roster, now, used)
	}
	if takesCensus(t.version) {
		t.census.noteStep(&t.journal, t.splits.roster, was)
	}
}

// idle reports whether an account may be dropped, which must lose no information (I7). A full pool is not always
// enough: a new account would get the Overflow of a recent raise, so this one must still have as much.
func (t *accountTable) idle(a *Account, now moment) bool {
	if t.hasEnded(a) {
		return true
	}
	if !a.idle(now.clock) {
		return false
	}
	if !t.journal.hasBegun() || a.unseen != "" {
		return t.hasGuessedOverflow(a, now)
	}
	if a.Orphaned() || a.split.algorithm != (bucketPool{}) {
		return true
	}
	return a.overflowAt(now) >= t.maxOpeningOverflow(a, now)
}

func (op Drop) apply(l *Ledger) error {
	a := l.Account(op.Key)
	if a == nil {
		return nil
	}
	if !l.Idle(a) {
		return ErrNotIdle
	}
	l.accounts.uncount(a)
	delete(l.accounts.byKey, op.Key)
	return nil
}

// Room returns how many more accounts may be opened in all, and how many more a region may have beyond its shares.
// Full reports whether one of the two has run out.
func (l *Ledger) Room(region string) (inAll, ofRegion int) {
	t := &l.accounts
	return t.maxAccounts - len(t.byKey), t.maxAccounts/2 - t.beyond[region]
}
