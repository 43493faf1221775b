// Package ledgercheck checks the invariants I1, I3, I5 and I6 of package ledger after each log entry. It recomputes
// each pool from the regions' holdings, and so shares no arithmetic with the ledger.
package ledgercheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// Config describes a run.
type Config struct {
	// Lowered returns by how much edits have lowered the limit of an account.
	Lowered func(*ledger.Account) quota.Capacity
	// Violate reports a violated invariant. The key is empty if none is involved.
	Violate func(invariant string, k quota.Key, format string, args ...any)
	// Log may be nil.
	Log *tolerance.Log
}

// Checker audits the ledger of one cluster.
type Checker struct {
	Config
	ledger  *ledger.Ledger
	configs []*ledger.Config // all so far
	clock   quota.Micros     // the ledger's, after the last entry
	term    uint64           // the newest so far
	// joined holds the regions that got their first rules for a key, and thus a full share, while its account was open.
	joined map[holder]bool
}

type holder struct {
	key    quota.Key
	region string
}

// New returns a checker for an empty ledger.
func New(l *ledger.Ledger, c Config) *Checker {
	return &Checker{Config: c, ledger: l, joined: map[holder]bool{}}
}

// Applied checks the ledger after an entry that was not rejected outright.
func (c *Checker) Applied(b ledger.Batch, res ledger.Result) {
	if n := len(c.configs); n == 0 || c.configs[n-1].Version != c.ledger.Current().Version {
		c.configs = append(c.configs, c.ledger.Current())
	}
	c.checkClock(b.Term)
	concernsAll := slices.ContainsFunc(b.Ops, changesShares)
	for i, op := range b.Ops {
		switch op := op.(type) {
		case ledger.Assign:
			c.checkAccount(c.ledger.Account(op.Key))
			if !concernsAll && res.Err(i) == nil {
				c.checkGrowth(c.ledger.Account(op.Key), op.Region)
			}
		case ledger.Spend:
			if res.Err(i) == nil {
				c.checkSpend(op, b.Ops[i+1:])
			}
		case ledger.Confirm:
			c.checkAccount(c.ledger.Account(op.Key))
		}
	}
	if concernsAll && c.ledger.Len() <= maxFullScan {
		for acct := range c.ledger.Accounts {
			c.checkAccount(acct)
		}
	}
}

// checkClock checks that the clock is monotonic, and does not advance across a leader change.
func (c *Checker) checkClock(term uint64) {
	clock := c.ledger.Clock()
	if clock < c.clock || term != c.term && clock != c.clock {
		c.Violate("I6", "", "the ledger clock went from %d to %d in term %d, after one of term %d",
			c.clock, clock, term, c.term)
	}
	c.clock = clock
	c.term = max(term, c.term)
}

// maxFullScan is the most accounts that are all checked after a cluster-wide change. Random runs have fewer.
const maxFullScan = 64

// changesShares reports whether an operation can change the limit or the standing shares that an account counts.
func changesShares(op ledger.Op) bool {
	switch op.(type) {
	case ledger.OpenSession, ledger.EndSession, ledger.Offer, ledger.Adopted, ledger.SetRules, ledger.SetLimits,
		ledger.ResetRule, ledger.AddRegion, ledger.DrainRegion, ledger.RemoveRegion:
		return true
	}
	return false
}
