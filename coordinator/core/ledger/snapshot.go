package ledger

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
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
	// Journal has the recent edits as binary records, whose order matters. It is empty before quota.StrictVersion.
	Journal []string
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

func (r Region) clone() Region {
	if r.Session != nil {
		session := *r.Session
		r.Session = &session
	}
	return r
}

// Hash returns the hash of the whole state (I8). It costs time in the number of
// regions and configurations, not of accounts, rules and edits: each account's digest is
// added up as it changes, and rules and the history are hashed when there is an edit.
func (l *Ledger) Hash() [32]byte { return sha256.Sum256(appendLedger(nil, l)) }

// Snapshot returns a copy of the state. It costs time in the number of accounts
// and does no encoding, so that it may run between two entries.
func (l *Ledger) Snapshot() State {
	s := l.WithoutBooks()
	if l.books != nil {
		s.Books = new(l.books.Snapshot())
	}
	return s
}

// WithoutBooks is Snapshot for a caller who copies the books in steps.
func (l *Ledger) WithoutBooks() State {
	s := State{
		Index: l.index, Term: l.term, At: l.at, Clock: l.clock, Stood: l.stood, Idle: l.idle,
		Cluster: l.cluster, Leader: l.leader, Sessions: l.sessions, Limits: l.limits, Version: l.version,
		Hash: l.Hash(), Edits: l.edits.all, Blocks: slices.Collect(l.blocks.At(0)),
		Accounts: make([]AccountState, 0, l.Len()+len(l.accounts.unseen)),
		Journal:  append(l.accounts.journal.records(), l.accounts.census.records()...),
	}
	for _, r := range l.regions {
		s.Regions = append(s.Regions, r.clone())
	}
	for _, c := range l.configs {
		s.Configs = append(s.Configs, *c)
	}
	for a := range l.accounts.all {
		m, held := &a.aftermath, slices.Clone(a.held) // a flight is never changed in place, so it may be shared
		s.Accounts = append(s.Accounts, AccountState{
			a.Key, a.split.Limit, a.level, a.at, held, a.returns, m.base, m.oldFill, a.unseen, a.owner, a.Memory, m.overflow, m.doubtUntil,
		})
	}
	slices.SortFunc(s.Accounts[l.Len():], func(a, b AccountState) int { return cmp.Compare(a.Unseen, b.Unseen) })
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
		set.Stamp(c.Generations.Rates)
		c.documents = set
		c.cluster = l.version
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
	for _, a := range s.Accounts {
		acct := newAccount(a.Key, &split{Limit: a.Limit, algorithm: algorithmOf(a.Key, a.Limit)}, a.Unseen, a.At)
		acct.split = l.accounts.splits.next(acct)
		acct.level, acct.owner, acct.Memory = a.Level, a.Owner, a.Memory
		acct.aftermath = aftermath{a.Base, a.OldFill, a.Overflow, a.DoubtUntil}
		acct.held, acct.returns = slices.Clone(a.Held), slices.Clone(a.Returns)
		if a.Unseen == "" {
			l.accounts.byKey[a.Key] = acct
		} else {
			l.accounts.unseen[a.Unseen] = acct
		}
		l.accounts.count(acct)
	}
	l.accounts.indexRemoved(slices.Sorted(maps.Keys(l.accounts.unseen)))
	steps, err := l.accounts.census.restore(s.Journal)
	if err != nil {
		return nil, err
	}
	if err := l.accounts.journal.restore(steps, l.current()); err != nil {
		return nil, err
	}
	if s.Books != nil {
		books, err := budget.Restore(*s.Books, l.booksConfig(l.Version()))
		if err != nil {
			return nil, err
		}
		l.books = books
	}
	if have := l.Hash(); have != s.Hash {
		return nil, fmt.Errorf("restore ledger at index %d: state hash is %x, want %x", s.Index, have[:8], s.Hash[:8])
	}
	return l, nil
}

// Renumber is for a ledger that has lost the end of its log, and with it all sessions. Only a single node
// that others copy may call it.
func (l *Ledger) Renumber(now time.Time) {
	for _, r := range slices.Clone(l.regions) { // EndSession forgets those that were removed
		if r.Session != nil {
			_ = EndSession{r.Name, r.Session.ID}.apply(l) // it is the live one
		}
	}
	last := Numbers{l.current().Version, l.sessions}.Later(now)
	l.sessions = last.Session
	l.reconfigure(l.next(func(next *Config) { l.retireGenerations(next, last.Config) }))
	l.current().Version = last.Config
	l.resplit(true)
	l.followStores()
	l.distrustRecords() // the lost entries may have opened accounts
	l.followBooks()
}
