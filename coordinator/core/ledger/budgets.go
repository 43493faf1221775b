package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Post is an operation on the books. It is refused in a cluster without budgets.
type Post struct{ budget.Command }

func (op Post) apply(l *Ledger) error {
	if l.books == nil || l.Version() < op.Needs() {
		return ErrUnknownOp
	}
	err := l.books.Post(op.Command)
	if errors.Is(err, budget.ErrCommand) {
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

// The upgrade to quota.BudgetVersion turns long limits into budgets, and customers keep their usage. Of a window, the
// regions know all usage, and report it. Of a token bucket, they know only what their own buckets lack: what a region
// spent before it returned a part of its burst is missing in the pool instead. Pool and regions divide the burst
// between them (I1), so the usage is the sum of both. Of 1,000 a day, say the regions have 600 of 900 tokens left, and
// the pool 40 of 100. Then the regions report 300, and carryOver books 60.
//
// A region applies no assignment for such a key from when it has the new configuration until it has reported. So both
// sides count by the same leases, unless one is in flight. Then the larger burst counts as the region's, and the
// customer may be forgiven a part of the change.

// carryOver books what the pools of token buckets lack. The books must be new.
func carryOver(l *Ledger) {
	set, carried := l.current().Rules(), map[quota.Key]budget.Account{}
	for k, a := range l.accounts.byKey {
		key, chosen := set.BudgetAfter(k)
		if key == "" || a.split.algorithm != (bucketPool{}) {
			continue
		}
		// Overrides with several numbers become one budget.
		if lack := a.Pool().Burst - a.Level(l.clock); lack > 0 {
			sum := carried[key]
			carried[key] = budget.Account{Key: key, Used: min(sum.Used+lack, quota.MaxTokens), Chosen: max(sum.Chosen, chosen)}
		}
	}
	var post budget.Command
	for _, a := range carried { // the accounts do not affect each other, so their order does not matter
		post.Accounts = append(post.Accounts, a)
	}
	_ = l.books.Post(post) // the amounts are in range
}
