package ledger

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Post is an operation on the books. It is refused in a cluster without budgets.
type Post struct{ budget.Posting }

func (Post) op() {}

// Books returns what customers have used of their budgets, nil before quota.BudgetVersion. Read only.
func (l *Ledger) Books() *budget.Books { return l.books }

func (l *Ledger) post(op Post) error {
	if l.books == nil || l.Version() < op.Needs() {
		return ErrUnknownOp
	}
	err := l.books.Post(op.Posting)
	if errors.Is(err, budget.ErrPosting) {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return err
}

// followBooks tells the books what an operation may have changed, and opens them when the cluster gets budgets.
func (l *Ledger) followBooks(op Op) {
	switch op.(type) {
	case Assign, Confirm, Drop, Post:
		return
	}
	if l.Version() < quota.BudgetVersion {
		return
	}
	if l.books == nil {
		l.books = budget.NewBooks()
		defer l.carryOver()
	}
	l.books.Follow(l.booksConfig())
}

func (l *Ledger) booksConfig() budget.Config {
	cur := l.current()
	cfg := budget.Config{Version: cur.Version, RulesVersion: cur.RulesVersion, Rules: cur.Rules(), Shares: cur.Shares, Cluster: l.Version()}
	for i, c := range l.configs {
		if c.RulesVersion != cur.RulesVersion && (i == 0 || c.RulesVersion != l.configs[i-1].RulesVersion) {
			cfg.Older = append(cfg.Older, c.Rules())
		}
	}
	for _, r := range l.regions {
		cfg.Regions = append(cfg.Regions, r.Name)
	}
	return cfg
}

// mayOwe reports whether a region that does not answer may have spent budgets that are not booked.
func (l *Ledger) mayOwe(r *Region) bool {
	return l.books != nil && (r.Session == nil || r.Session.Silent) && l.books.Holds(r.Name)
}

func (l *Ledger) booksHash() int64 {
	if l.books == nil {
		return 0
	}
	return int64(l.books.Hash())
}

func (l *Ledger) booksState() *budget.State {
	if l.books == nil {
		return nil
	}
	s := l.books.Snapshot()
	return &s
}

// restoreBooks needs the configurations and the regions.
func (l *Ledger) restoreBooks(s *budget.State) (err error) {
	if s != nil {
		l.books, err = budget.Restore(*s, l.booksConfig())
	}
	return err
}
