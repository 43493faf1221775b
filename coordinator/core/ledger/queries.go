package ledger

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Index returns the index of the last entry applied.
func (l *Ledger) Index() uint64 { return l.index }

// Term returns the term of the last entry applied.
func (l *Ledger) Term() uint64 { return l.term }

// Clock returns the ledger clock: the only time the state knows.
func (l *Ledger) Clock() quota.Micros { return l.clock }

// Elapsed returns the total time for which the cluster has had a leader: the ledger clock, plus the time in which a
// leader held that clock still. The silence of a region is measured by it.
func (l *Ledger) Elapsed() quota.Micros { return l.clock + l.idle }

// Cluster returns the cluster id, empty before Found.
func (l *Ledger) Cluster() string { return l.cluster }

// Leader returns what the last leader published of itself.
func (l *Ledger) Leader() Lead { return l.leader }

// Version returns the cluster version. It is at least quota.FirstVersion.
func (l *Ledger) Version() quota.ClusterVersion { return l.version.OrFirst() }

// Allows returns an ErrNeedsUpgrade unless the cluster has this version, or a later one.
func (l *Ledger) Allows(needed quota.ClusterVersion) error {
	if needed <= l.Version() {
		return nil
	}
	return fmt.Errorf("%w: this needs cluster version %d, and the cluster has version %d. See quoratectl cluster upgrade --dry-run",
		ErrNeedsUpgrade, needed, l.Version())
}

// Current returns the newest configuration.
func (l *Ledger) Current() *Config { return l.current() }

// Config returns the newest configuration, or an older one that some region may still be using; nil
// for others.
func (l *Ledger) Config(version uint64) *Config {
	for _, c := range l.configs {
		if c.Version == version {
			return c
		}
	}
	return nil
}

// Adoptable returns why an edit to these rules would be refused now, nil if it would not. It stamps them, as
// Config.RulesAfter does.
func (l *Ledger) Adoptable(set *rules.Set) error {
	if err := l.Allows(set.Needs()); err != nil {
		return err
	}
	if l.hasGenerations() {
		set.Stamp(l.current().generationsOf(set).Rates)
	}
	limits, err := l.checkedLimitsAfter(set)
	if err != nil {
		return err
	}
	return l.leavesRoom(l.next(func(next *Config) {
		next.documents = set
		next.Limits = limits
	}))
}

// History returns the last edits, oldest first. Read only.
func (l *Ledger) History() []Edit { return l.edits.all }

// Blocks returns the blocks. There are none before quota.CustomerVersion.
func (l *Ledger) Blocks() Blocks { return l.blocks }

// Books returns what customers have used of their budgets, nil before quota.BudgetVersion. Read only.
func (l *Ledger) Books() *budget.Books { return l.books }

// Account returns the account of a key, nil when there is none. Read only.
func (l *Ledger) Account(k quota.Key) *Account { return l.accounts.byKey[k] }

// Accounts calls f for every account, in no particular order, until f returns
// false. Read only.
func (l *Ledger) Accounts(f func(*Account) bool) { maps.Values(l.accounts.byKey)(f) }

// Len returns the number of accounts.
func (l *Ledger) Len() int { return len(l.accounts.byKey) }

// Overdrawn returns how many accounts are overdrawn.
func (l *Ledger) Overdrawn() int { return l.accounts.overdrawn }

// Full reports whether a region cannot have more than its standing share of another key. opens says that the
// key has no account yet.
func (l *Ledger) Full(region string, opens bool) bool {
	return opens && l.accounts.full() || l.accounts.fullFor(region)
}

// Beyond returns how many accounts count towards a region's half of MaxAccounts: those of which it has, or had, more
// than its standing share. Each full KiB of a key counts as one more.
func (l *Ledger) Beyond(region string) int { return l.accounts.beyond[region] }

// Idle reports whether an account may be dropped (I7).
func (l *Ledger) Idle(a *Account) bool { return l.accounts.idle(a, l.now()) }

// Overflow returns how many tokens an account has now besides those in its pool.
func (l *Ledger) Overflow(a *Account) quota.Tokens { return a.overflowAt(l.now()) }

// OldShare returns the standing share that a region may really be using, if that is more than Account.Share: the limit was
// lowered while the region was away, and it does not know that yet. For all other regions it is zero.
func (l *Ledger) OldShare(a *Account, region string) quota.Capacity {
	r := l.Region(region)
	if r == nil || a.holding(region) != nil { // a region with a lease does not use its share
		return quota.Capacity{}
	}
	used, _ := a.split.counts.usable(r, a.split.Limit.Capacity, l.limits, l.version)
	if a.Share(region).Covers(used) {
		return quota.Capacity{}
	}
	return used
}

// Opening returns the account that a key without one would get now, nil if no rule counts the key. Read
// only: the account is not in the ledger.
func (l *Ledger) Opening(k quota.Key) *Account {
	return l.accounts.open(k, l.querySplits.of(k, &l.roster), l.now())
}

// Draft returns a scratch copy of a key's account, on which the planner can try operations. For a key without an
// account, it copies the one that the key would get now, and returns nil if no rule counts the key.
func (l *Ledger) Draft(k quota.Key) *Draft {
	return l.draftInto(new(Draft), k) // this is inlined, so a caller who copies the draft does not allocate it
}

func (l *Ledger) draftInto(d *Draft, k quota.Key) *Draft {
	a := l.Account(k)
	if a == nil {
		a = l.Opening(k)
	}
	if a == nil {
		return nil
	}
	*d = Draft{*a, l.now()}
	d.held = slices.Clone(d.held)
	d.now.elapsed += draftAhead
	return d
}
