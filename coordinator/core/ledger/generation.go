package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A generation is an epoch number in the keys of a rate limit. From quota.EnforcementVersion on, a limit that is
// removed and added again gets a new generation, and so new keys. Regions treat it as a new limit with full buckets, so
// the ledger must not mix its shares with the old leases. The old accounts stay orphans (no rule counts them) until
// their leases are returned.

func (l *Ledger) hasGenerations() bool { return hasGenerations(l.Version()) }

// generations returns the generations of the rules that the operation sets.
func (op SetRules) generations(l *Ledger, set *rules.Set) (quota.Generations, error) {
	switch {
	case !op.Restored.IsZero():
		return op.Restored, l.Allows(quota.EnforcementVersion)
	case l.hasGenerations():
		return l.current().generationsOf(set), nil
	}
	return quota.Generations{}, nil
}

// generationsOf returns the generations that rules get if they are those of the next configuration.
func (c *Config) generationsOf(next *rules.Set) quota.Generations {
	return next.GenerationsAt(c.cluster, c.documents, c.Generations, c.Version+1)
}

// RulesAfter returns what Rules will return after an edit to these rules. It stamps them, so they must not be shared
// yet: see rules.Set.Stamp.
func (c *Config) RulesAfter(next *rules.Set) *rules.Set {
	next.Stamp(c.generationsOf(next).Rates)
	return next.With(c.KeyLimits())
}

// retireGenerations makes sure that no old generation is used again. It is for a ledger that does not know which rate
// limits were removed before the configuration with this version, as after an upgrade. From then on, new limits get a
// generation that none of those can have had.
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
	// The unseen keys of a rule that is gone may have moved to another rule, and can move back.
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
