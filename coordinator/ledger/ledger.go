package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Ledger is the replicated state. It is not safe for concurrent use.
type Ledger struct {
	index uint64
	term  uint64
	at    quota.Micros // the last At of term
	clock quota.Micros
	// stood is the last Stood of term, and idle the sum of Stood over all terms.
	stood, idle quota.Micros

	cluster string
	version quota.ClusterVersion // zero for quota.FirstVersion, which is neither stored nor hashed
	leader  Lead

	sessions quota.SessionID // the last one given out
	regions  []*Region       // sorted by name

	configs []*Config // ascending; the last is the newest, and some region may still use the others
	limits  uint64    // the oldest version whose limits count: see oldest and limitOf
	splits  *splits   // of the configurations in use
	edits   edits
	blocks  Blocks
	books   *budget.Books // nil before quota.BudgetVersion

	accounts  map[quota.Key]*Account
	unseen    map[string]*Account // by limit, see unseen.go
	sum       uint64              // of the hashes of all accounts
	overdrawn int                 // how many accounts are overdrawn
	rollout   bool                // see finishRollout
	beyond    map[string]int      // by region, see Beyond
	most      int                 // how many accounts there may be
	full      *Account            // had no room for a new configuration, see fits
}

// New returns the state before the first entry: no cluster, no regions, no rules.
func New() *Ledger { return NewSmall(MaxAccounts) }

// NewSmall returns a ledger that has room for fewer accounts. It is for tests: all nodes must have the same.
func NewSmall(most int) *Ledger {
	c := &Config{}
	c.finish()
	l := &Ledger{
		configs: []*Config{c}, limits: 1, most: most,
		accounts: map[quota.Key]*Account{}, unseen: map[string]*Account{}, beyond: map[string]int{},
	}
	l.splits = newSplits(l)
	return l
}

// Result is the outcome of a batch: one error per operation, nil for applied,
// or Refused for the whole batch.
type Result struct {
	Index   uint64
	Refused error
	Errs    []error
	// Config and Rules are the newest versions after the batch, and Changed says whether the batch has
	// added that configuration.
	Config, Rules uint64
	Changed       bool
}

// Err returns the reason why operation i was not applied, nil if it was.
func (r Result) Err(i int) error {
	if r.Refused != nil {
		return r.Refused
	}
	return r.Errs[i]
}

// Apply applies the batch at a log index. Indexes at or below the last applied
// one change nothing.
func (l *Ledger) Apply(index uint64, b Batch) Result {
	res := Result{Index: index}
	if index <= l.index && l.index != 0 {
		res.Refused = ErrApplied
		return res
	}
	l.index = index
	if b.Term < l.term {
		res.Refused = ErrOldTerm
		return res
	}
	l.advance(b.Term, b.At, b.Stood)
	res.Errs = make([]error, len(b.Ops))
	before := l.current().Version
	for i, op := range b.Ops {
		res.Errs[i] = l.apply(op)
		l.followBooks(op)
		if i+1 == len(b.Ops) || !sameRollout(op, b.Ops[i+1]) {
			l.finishRollout()
		}
	}
	cur := l.current()
	res.Config, res.Rules, res.Changed = cur.Version, cur.RulesVersion, cur.Version != before
	return res
}

// sameRollout reports whether b does not read what a changes in the accounts: all regions get or adopt a configuration.
func sameRollout(a, b Op) bool {
	switch a.(type) {
	case Offer:
		_, same := b.(Offer)
		return same
	case Adopted:
		_, same := b.(Adopted)
		return same
	}
	return false
}

// advance moves the ledger clock by what passed on the clock of one leader; it
// stands still across a change of leaders (I6).
func (l *Ledger) advance(term uint64, at, stood quota.Micros) {
	if term > l.term {
		l.term, l.at, l.stood = term, at, stood
		return
	}
	l.clock += max(0, at-l.at)
	l.idle += max(0, stood-l.stood)
	l.at, l.stood = max(l.at, at), max(l.stood, stood)
}

func (l *Ledger) apply(op Op) error {
	switch op := op.(type) {
	case Assign:
		return l.assign(op)
	case Confirm:
		return l.confirm(op)
	case Drop:
		return l.drop(op)
	case OpenSession:
		return l.openSession(op)
	case EndSession:
		return l.endSession(op)
	case MarkSilent:
		return l.markSilent(op)
	case Offer:
		return l.offer(op)
	case Adopted:
		return l.adopted(op)
	case SetRules:
		return l.setRules(op)
	case SetLimits:
		return l.setLimits(op)
	case SetBlocks:
		return l.setBlocks(op)
	case AddRegion:
		return l.addRegion(op)
	case DrainRegion:
		return l.drainRegion(op)
	case RemoveRegion:
		return l.removeRegion(op)
	case Found:
		return l.found(op)
	case Upgrade:
		return l.upgrade(op)
	case Post:
		return l.post(op)
	case Lead:
		l.leader = op
		return nil
	}
	return ErrUnknownOp
}

// Index returns the index of the last entry applied.
func (l *Ledger) Index() uint64 { return l.index }

// Term returns the term of the last entry applied.
func (l *Ledger) Term() uint64 { return l.term }

// Clock returns the ledger clock: the only time the state knows.
func (l *Ledger) Clock() quota.Micros { return l.clock }

// Elapsed returns how long leaders have led: the ledger clock, and the time in which it has
// stood still though there was a leader. Silence counts by it.
func (l *Ledger) Elapsed() quota.Micros { return l.clock + l.idle }

// Cluster returns the cluster id, empty before Found.
func (l *Ledger) Cluster() string { return l.cluster }

// Leader returns what the last leader published of itself.
func (l *Ledger) Leader() Lead { return l.leader }

// Regions returns the registered regions, sorted by name. Read only.
func (l *Ledger) Regions() []*Region { return l.regions }

// Region returns a registered region, nil when there is none. Read only.
func (l *Ledger) Region(name string) *Region {
	if i, ok := l.findRegion(name); ok {
		return l.regions[i]
	}
	return nil
}

func (l *Ledger) findRegion(name string) (int, bool) {
	return slices.BinarySearchFunc(l.regions, name, func(r *Region, n string) int {
		switch {
		case r.Name < n:
			return -1
		case r.Name > n:
			return 1
		}
		return 0
	})
}

// Account returns the account of a key, nil when there is none. Read only.
func (l *Ledger) Account(k quota.Key) *Account { return l.accounts[k] }

// Len returns the number of accounts.
func (l *Ledger) Len() int { return len(l.accounts) }

// Overdrawn returns how many accounts are overdrawn.
func (l *Ledger) Overdrawn() int { return l.overdrawn }

// Accounts calls f for every account, in no particular order, until f returns
// false. Read only.
func (l *Ledger) Accounts(f func(*Account) bool) {
	for _, a := range l.accounts {
		if !f(a) {
			return
		}
	}
}

func (l *Ledger) found(op Found) error {
	if l.cluster != "" {
		return ErrFounded
	}
	if op.Cluster == "" || op.Version > quota.NewestVersion {
		return ErrInvalid
	}
	for _, s := range op.Shares {
		if s.Region == "" || s.Weight < 0 || s.Weight > quota.MaxWeight {
			return ErrInvalid
		}
	}
	l.cluster = op.Cluster
	l.raise(op.Version)
	if op.After != (Numbers{}) {
		l.skip(op.After)
	}
	for _, s := range op.Shares {
		l.register(s.Region, false)
	}
	l.reconfigure(l.next(func(next *Config) { next.Shares = sortedShares(op.Shares) }))
	return nil
}
