package ledger

import "github.com/quorate/quorate/coordinator/quota"

// Account is the entry of one key that needs more than standing shares. Only the ledger changes it: the
// exported methods read.
type Account struct {
	Key   quota.Key
	split *split // shared by the accounts of one limit
	// The pool's bucket: its level at the ledger time at. Pool computes its capacity.
	level     quota.Tokens
	at        quota.Micros
	held      []Holding // sorted by region; only regions with a lease, or with one in flight
	aftermath aftermath
	// returns are sorted by time. They are never changed in place, so that snapshots may share them.
	returns []Return
	// keepFor is how long after at an agent may still be in the fixed window that the key names, or in any that began before at
	// if the account is for unseen keys. It is 0 for accounts without a memory.
	keepFor quota.Micros
	Memory  // of a window
	// unseen is "" for the account of a key. Otherwise the account stands for keys that have none, and never has
	// leases: it is the result of a replay, or unseen names a limit.
	unseen string
	// owner is the first region that had more than its standing share. The account counts for it until it is dropped:
	// see MaxAccounts.
	owner string
	sum   uint64 // the account's part in the ledger's
}

// newAccount returns an account with a full pool. With the name of a limit in unseen, it is the account of
// the limit's unseen keys.
func newAccount(k quota.Key, t *split, unseen string, clock quota.Micros) *Account {
	a := &Account{Key: k, split: t, unseen: unseen, at: clock, Memory: Memory{Least: t.Sum.Burst}}
	t.algorithm.begin(a)
	return a
}

// Limit returns the limit that the account divides.
func (a *Account) Limit() quota.Limit { return a.split.Limit }

// Capacity returns that of the limit. It is shared by the accounts of one limit, and never changes.
func (a *Account) Capacity() *quota.Capacity { return &a.split.Limit.Capacity }

// Orphaned reports whether no rule counts the key any more. Then the account keeps its last limit until
// it is dropped.
func (a *Account) Orphaned() bool { return a.split.Orphaned }

// Rule returns the id of the rule that counts the key, "" when orphaned.
func (a *Account) Rule() string { return a.split.Rule }

// HasOwnLimit reports whether a temporary limit of this key counts, or a reset.
func (a *Account) HasOwnLimit() bool { return a.split.Only != "" }

// Share returns the standing share that the ledger counts for a region. See also Ledger.OldShare.
func (a *Account) Share(region string) quota.Capacity { return a.split.share(region) }

// InFixedWindow reports whether the account is that of one fixed window, which is never refilled.
func (a *Account) InFixedWindow() bool { return a.split.algorithm == fixedPool{} }

// Sleeps reports whether a lease may be smaller than the region's standing share. In a token bucket the share
// then sleeps, and wakes when the session ends. In a fixed window it never wakes, because its tokens are
// somewhere else. Shares of sliding windows cannot sleep.
func (a *Account) Sleeps() bool { return a.split.algorithm.sleeps() }

// Pool returns the part of the limit that is not reserved for regions. It is negative after a limit was
// lowered or a sleeping share has woken, until other regions have given back what is missing.
func (a *Account) Pool() quota.Capacity {
	p := a.split.Limit.Capacity.Sub(a.split.Sum)
	for i := range a.held {
		share := a.Share(a.held[i].Region)
		p = p.Add(share).Sub(a.reserve(&a.held[i], share))
	}
	return p
}

// room returns how many tokens the pool can hold.
func (a *Account) room() quota.Tokens { return max(a.Pool().Burst, 0) }

// Overdrawn reports whether the pool is negative and some region has more than its standing share. Then
// this region may be using the share of another one, and has to give it back.
func (a *Account) Overdrawn() bool { return a.split.algorithm.overdrawn(a) }

// Level returns the tokens in the pool at the ledger time clock.
func (a *Account) Level(clock quota.Micros) quota.Tokens { return a.pool().level(a, clock) }

func (a *Account) overflowAt(now moment) quota.Tokens { return a.pool().overflow(a, now) }

// idle reports whether the account's fixed window is over, or no region has a lease and the pool is full.
func (a *Account) idle(clock quota.Micros) bool {
	return a.over(clock) || len(a.held) == 0 && a.pool().full(a, clock)
}

func (a *Account) pool() pool {
	if a.unseen != "" {
		return a.split.algorithm.unseenPool()
	}
	return a.split.algorithm
}

// change runs f, which changes leases or the limit, and keeps the pool within its burst (I3).
func (a *Account) change(now moment, f func()) {
	a.split.algorithm.advance(a, now)
	f()
	a.split.algorithm.settle(a)
}

// fill gives a new account all tokens of its pool.
func (a *Account) fill() { a.level, a.aftermath.base = a.room(), a.Capacity().Burst }

// boundDebt bounds a negative level. Regions cannot owe more tokens than they have: the rest is spent.
func (a *Account) boundDebt() { a.forgiveBelow(a.Pool().Burst-a.Capacity().Burst, a.split) }

// forgiveBelow raises the level to least. The tokens that this takes count as spent beyond the limit of t.
func (a *Account) forgiveBelow(least quota.Tokens, t *split) {
	if a.level < least {
		a.aftermath.overspend(least-a.level, t.Limit.Burst)
		a.level = least
	}
}
