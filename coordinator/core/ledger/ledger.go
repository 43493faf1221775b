package ledger

import (
	"github.com/quorate/quorate/coordinator/core/budget"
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

	cluster  string
	leader   Lead
	sessions quota.SessionID // the last one given out

	roster
	accounts accountTable
	edits    edits
	blocks   Blocks
	books    *budget.Books // nil before quota.BudgetVersion

	rollout bool // regions were offered a configuration, or have adopted one, and resplit has not followed yet
	// obstacles has, by region, why its last offer did not fit. It is no part of the replicated state.
	obstacles map[string]obstacle
	// samples and querySplits follow from the roster.
	samples     samples
	querySplits querySplits
}

// New returns the state before the first entry: no cluster, no regions, no rules.
func New() *Ledger { return NewSmall(MaxAccounts) }

// NewSmall returns a ledger that has room for fewer accounts. It is for tests: all nodes must have the same.
func NewSmall(most int) *Ledger {
	l := &Ledger{roster: roster{configs: []*Config{{}}, limits: 1}}
	l.current().finish()
	l.accounts = accountTable{
		byKey: map[quota.Key]*Account{}, unseen: map[string]*Account{}, beyond: map[string]int{},
		splits: newSplits(&l.roster), maxAccounts: most,
	}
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
	if index <= l.index && l.index != 0 {
		return Result{Index: index, Refused: ErrApplied}
	}
	l.index = index
	if b.Term < l.term {
		return Result{Index: index, Refused: ErrOldTerm}
	}
	l.advance(b.Term, b.At, b.Stood)
	errs, before := make([]error, len(b.Ops)), l.current().Version
	for i, op := range b.Ops {
		errs[i] = l.apply(op)
		if l.rollout && (i+1 == len(b.Ops) || !sameRollout(op, b.Ops[i+1])) {
			l.rollout = false
			l.resplit(true)
		}
	}
	l.followCensus()
	cur := l.current()
	return Result{Index: index, Errs: errs, Config: cur.Version, Rules: cur.RulesVersion, Changed: cur.Version != before}
}

func (l *Ledger) apply(op Op) error {
	switch op.(type) {
	case Assign, Confirm, Spend, Drop, Post, Scanned: // these change nothing that the books follow
	case OpenSession, EndSession, MarkSilent, Offer, Adopted, SetRules, SetLimits, ResetRule, SetBlocks,
		AddRegion, DrainRegion, RemoveRegion, Found, Upgrade, Lead:
		defer l.followBooks()
		defer l.followStores()
	default: // also a pointer to an operation
		return ErrUnknownOp
	}
	return op.apply(l)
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

// moment is a time of the ledger.
type moment struct {
	clock, elapsed quota.Micros
	term           uint64
}

func (l *Ledger) now() moment { return moment{l.clock, l.Elapsed(), l.term} }

// edit adds a configuration if the regions can adopt it.
func (l *Ledger) edit(change func(next *Config)) error {
	next := l.next(change)
	if err := l.leavesRoom(next); err != nil {
		return err
	}
	l.reconfigure(next)
	return nil
}

// reconfigure adds a new version. No region uses it yet: that changes with Offer and Adopted.
func (l *Ledger) reconfigure(next *Config) {
	if l.current().RulesVersion > 0 && l.inUse() {
		// Other regions may have spent tokens under the earlier rules. So a region that has not
		// adopted any rules yet begins without tokens.
		for _, r := range l.regions {
			if r.Offered == 0 {
				r.Late, r.First = true, ""
			}
		}
	}
	l.configs = append(l.configs, next)
	l.collect()
	l.resplit(false)
}

// resplit follows a change of the rules or of the shares that regions may be using. For used, see splitChange.
func (l *Ledger) resplit(used bool) {
	l.limits = l.oldest()
	if !l.samples.isCurrent(&l.roster) {
		l.samples = samples{} // or they would keep old rules in memory
	}
	l.querySplits.splits = nil
	l.accounts.splits = newSplits(&l.roster)
	l.accounts.resplit(l.now(), used)
}

// record adds an edit that has made the newest configuration to the history.
func (l *Ledger) record(e Edit) {
	e.Config = l.current().Version
	l.edits = l.edits.with(e)
}

// raise sets the version if that is later than the present one, and reports whether it was.
func (l *Ledger) raise(to quota.ClusterVersion) bool {
	if to <= l.Version() {
		return false
	}
	l.version = to
	l.accounts.version = to
	return true
}

// followBooks tells the books what an operation may have changed, and opens them when the cluster gets budgets.
func (l *Ledger) followBooks() {
	if !hasBudgets(l.Version()) {
		return
	}
	if l.books == nil {
		l.books = budget.NewBooks()
		defer carryOver(l)
	}
	l.books.Follow(l.booksConfig(l.Version()))
}
