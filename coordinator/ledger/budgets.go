package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Post is an operation on the books. It is refused in a cluster without budgets.
type Post struct{ budget.Posting }

func (op Post) apply(l *Ledger) error {
	if l.books == nil || l.Version() < op.Needs() {
		return ErrUnknownOp
	}
	err := l.books.Post(op.Posting)
	if errors.Is(err, budget.ErrPosting) {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	l.forgetBooked()
	return err
}

func (ro *roster) booksConfig(cluster quota.ClusterVersion) budget.Config {
	cur := ro.current()
	cfg := budget.Config{
		Version: cur.Version, RulesVersion: cur.RulesVersion, Rules: cur.forBooks, Shares: cur.Shares, Cluster: cluster,
		Sources: cur.Sources, Adopted: map[string]uint64{},
	}
	for i, c := range ro.configs {
		if c.RulesVersion != cur.RulesVersion && (i == 0 || c.RulesVersion != ro.configs[i-1].RulesVersion) {
			cfg.Older = append(cfg.Older, c.forBooks)
		}
	}
	for _, r := range ro.regions {
		cfg.Regions = append(cfg.Regions, r.Name)
		if r.Confirmed < cur.Version {
			cfg.Adopted[r.Name] = r.Confirmed
		}
		isPresent := func(c *Config) bool { return c.Version == r.Confirmed && c.RulesVersion == cur.RulesVersion }
		if slices.ContainsFunc(ro.configs, isPresent) {
			cfg.UpToDate = append(cfg.UpToDate, r.Name)
		}
	}
	return cfg
}

// BooksAreBehind reports whether some accounts of budgets have not caught up with the last edit of the rules.
func (l *Ledger) BooksAreBehind() bool { return l.books != nil && l.books.Behind() != 0 }
