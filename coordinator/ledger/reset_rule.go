package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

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
