package ledger

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// State is a ledger as plain values, for snapshots. It shares nothing that
// changes with the ledger it was taken from.
type State struct {
	Index, Term uint64
	At, Clock   quota.Micros
	Stood, Idle quota.Micros // see Ledger.Elapsed
	Cluster     string
	Leader      Lead
	Sessions    quota.SessionID
	Limits      uint64 // the oldest version whose limits count
	Regions     []Region
	Configs     []Config
	Accounts    []AccountState // in no particular order
	Edits       []Edit         // the history, oldest first
	// Hash is the hash of the ledger that the state was taken from.
	Hash [32]byte
	// Version is the cluster version, and zero for quota.FirstVersion.
	Version quota.ClusterVersion
	// Books is nil before quota.BudgetVersion.
	Books *budget.State
	// Blocks are in no particular order.
	Blocks []Block
}

// AccountState is one account. Limit is the limit it last had, needed only
// where no rule counts the key any more.
type AccountState struct {
	Key        quota.Key
	Limit      quota.Limit
	Level      quota.Tokens
	At         quota.Micros
	Held       []Holding
	Returns    []Return
	Base       quota.Tokens
	OldFill    quota.Micros
	Unseen     string // the limit for whose unseen keys it stands, "" for that of a key
	Owner      string
	Memory     Memory
	Overflow   Overflow
	DoubtUntil quota.Micros
}

// state returns all but the accounts, the history and the hash.
func (l *Ledger) state() State {
	s := State{
		Index: l.index, Term: l.term, At: l.at, Clock: l.clock, Stood: l.stood, Idle: l.idle,
		Cluster: l.cluster, Leader: l.leader, Sessions: l.sessions, Limits: l.limits, Version: l.version,
	}
	for _, r := range l.regions {
		s.Regions = append(s.Regions, r.clone())
	}
	for _, c := range l.configs {
		s.Configs = append(s.Configs, *c)
	}
	return s
}

func (r Region) clone() Region {
	if r.Session != nil {
		session := *r.Session
		r.Session = &session
	}
	return r
}

// state shares the leases with the account.
func (a *Account) state() AccountState {
	return AccountState{a.Key, a.split.Limit, a.level, a.at, a.held, a.returns, a.base, a.oldFill, a.unseen, a.owner, a.Memory, a.overflow, a.doubtUntil}
}

// Snapshot returns a copy of the state. It costs time in the number of accounts
// and does no encoding, so that it may run between two entries.
func (l *Ledger) Snapshot() State {
	s := l.state()
	s.Books = l.booksState()
	s.Blocks = slices.Collect(l.blocks.At(0))
	s.Hash, s.Edits, s.Accounts = l.Hash(), l.edits.all, make([]AccountState, 0, len(l.accounts)+len(l.unseen))
	for a := range l.all() {
		state := a.state()
		state.Held = slices.Clone(a.held) // a flight is never changed in place, so it may be shared
		s.Accounts = append(s.Accounts, state)
	}
	return s
}

// Restore builds the ledger that s was taken from. It fails, and builds
// nothing, when s is not what a ledger would have written.
func Restore(s State) (*Ledger, error) {
	l := New()
	l.index, l.term, l.at, l.clock = s.Index, s.Term, s.At, s.Clock
	l.stood, l.idle = s.Stood, s.Idle
	l.cluster, l.leader, l.sessions = s.Cluster, s.Leader, s.Sessions
	l.limits = s.Limits
	l.raise(s.Version)
	l.edits, l.blocks = newEdits(s.Edits), restoreBlocks(s.Blocks)
	if len(s.Configs) == 0 {
		return nil, fmt.Errorf("restore ledger: no configuration")
	}
	l.configs = nil
	for _, c := range s.Configs {
		set, err := rules.Accepted(c.Sources)
		if err != nil {
			return nil, fmt.Errorf("restore configuration %d: %w", c.Version, err)
		}
		c.documents = set
		c.finish()
		l.configs = append(l.configs, &c)
	}
	for _, r := range s.Regions {
		for _, v := range append(r.Offers(), r.Confirmed) {
			if v != 0 && l.Config(v) == nil {
				return nil, fmt.Errorf("restore region %s: configuration %d is missing", r.Name, v)
			}
		}
		r = r.clone()
		l.regions = append(l.regions, &r)
	}
	l.splits = newSplits(l)
	for _, a := range s.Accounts {
		acct := l.newAccount(a.Key, &split{Limit: a.Limit}, a.Unseen)
		acct.split = l.splits.next(acct)
		acct.level, acct.at, acct.base, acct.owner = a.Level, a.At, a.Base, a.Owner
		acct.oldFill, acct.Memory, acct.overflow, acct.doubtUntil = a.OldFill, a.Memory, a.Overflow, a.DoubtUntil
		acct.held, acct.returns = slices.Clone(a.Held), slices.Clone(a.Returns)
		if a.Unseen == "" {
			l.accounts[a.Key] = acct
		} else {
			l.unseen[a.Unseen] = acct
		}
		l.count(acct)
	}
	if err := l.restoreBooks(s.Books); err != nil {
		return nil, err
	}
	if have := l.Hash(); have != s.Hash {
		return nil, fmt.Errorf("restore ledger at index %d: state hash is %x, want %x", s.Index, have[:8], s.Hash[:8])
	}
	return l, nil
}
