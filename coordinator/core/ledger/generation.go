package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A generation is an epoch number in the keys of a rate limit. It keeps the counters of two limits with the same name
// apart. If a limit is removed and added again, its keys get a higher generation than before, and start with full
// buckets. Leases of the old keys then cannot count against the new limit. Their accounts stay as orphans, which no
// rule counts, until the regions have returned the leases. Generations exist from quota.EnforcementVersion on.

func (l *Ledger) hasGenerations() bool { return hasGenerations(l.Version()) }

// generations returns the generations for the operation's rules: those of the backup if it restores one, or else new
// ones for the limits that it adds.
func (op SetRules) generations(l *Ledger, set *rules.Set) (quota.Generations, error) {
	switch {
	case !op.Restored.IsZero():
		return op.Restored, l.Allows(quota.EnforcementVersion)
	case l.hasGenerations():
		return l.current().generationsOf(set), nil
	}
	return quota.Generations{}, nil
}

// generationsOf returns the generations that the limits of next would get in the next configuration.
func (c *Config) generationsOf(next *rules.Set) quota.Generations {
	return next.GenerationsAt(c.cluster, c.documents, c.Generations, c.Version+1)
}

// RulesAfter previews what Rules would return after an edit that applies next. It writes the generations into next, so
// no other goroutine may use next yet: see rules.Set.Stamp.
func (c *Config) RulesAfter(next *rules.Set) *rules.Set {
	next.Stamp(c.generationsOf(next).Rates)
	return next.With(c.KeyLimits())
}

// retireGenerations gives every limit that is added from now on a generation of at least version. A ledger needs that
// if it has no record of earlier removals, as after an upgrade: a new limit might otherwise reuse the keys of a removed
// one.
func (l *Ledger) retireGenerations(next *Config, version uint64) {
	if l.hasGenerations() {
		next.Generations.Unused = version
	}
}

// hasEnded reports whether an account has no leases and no rule will ever count its key again, so that its tokens no
// longer matter. The keys of overrides have no generation, and come back with their domain.
func (t *accountTable) hasEnded(a *Account) bool {
	if !hasGenerations(t.version) || !a.Orphaned() || a.split.Override || len(a.held) > 0 {
		return false
	}
	// If another rule has taken the key over, a later edit can give it back, and its tokens matter again.
	counts := a.split.counts
	return counts[len(counts)-1].limit == nil
}

// ResetRule gives each key of a rule's rate limits a full counter, under a new generation. The rules keep their
// version. It needs quota.StrictVersion.
type ResetRule struct {
	Rule   string // the ID
	Limit  string // the name, or "" for all rate limits of the rule
	Origin Origin
}

func (op ResetRule) apply(l *Ledger) error {
	if err := l.Allows(quota.StrictVersion); err != nil {
		return err
	}
	cur := l.current()
	reset, err := cur.Rules().ResetOfRule(op.Rule, op.Limit)
	if err != nil {
		return err
	}
	// Older configurations share the parsed documents, so those cannot be stamped again.
	documents, err := rules.Accepted(cur.Sources)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRules, err)
	}
	generations := reset.Generations(cur.Generations, cur.Version+1)
	documents.Stamp(generations.Rates)
	next := l.next(func(next *Config) {
		next.documents = documents
		next.Generations = generations
	})
	next.RulesVersion = cur.RulesVersion
	if err := l.leavesRoom(next); err != nil {
		return err
	}
	l.reconfigure(next)
	l.record(Edit{Origin: op.Origin})
	return nil
}
