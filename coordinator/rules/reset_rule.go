package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// RuleReset is the reset of all keys of a rule's rate limits.
type RuleReset struct {
	Rule *Rule
	// Limits are the rate limits that are reset, and Budgets those limits of the rule that cannot be.
	Limits, Budgets []*Limit
}

// ResetOfRule selects the named rate limit of the rule with an ID, or all of them if name is empty. The error is
// ErrKeyLimit.
func (s *Set) ResetOfRule(id, name string) (RuleReset, error) {
	rule := s.rulesByID()[id]
	switch {
	case rule == nil && strings.HasSuffix(id, "#override"):
		return RuleReset{}, fmt.Errorf("%w: %.200q counts the overrides of requests, which cannot be reset; "+
			"an override with another number starts a new counter", ErrKeyLimit, id)
	case rule == nil:
		return RuleReset{}, fmt.Errorf("%w: there is no rule %.200q; quoratectl explain shows a customer's rule, "+
			"like shop/plan=pro|user", ErrKeyLimit, id)
	case len(rule.Limits) == 0:
		return RuleReset{}, fmt.Errorf("%w: the rule %s is unlimited", ErrKeyLimit, id)
	case name != "" && rule.limitByName(name) == nil:
		return RuleReset{}, fmt.Errorf("%w: the rule %s has no limit named %s; omit the name to reset all its rate limits",
			ErrKeyLimit, id, quoted(name))
	}
	reset := RuleReset{Rule: rule}
	for i := range rule.Limits {
		switch l := &rule.Limits[i]; {
		case name != "" && l.Name != name:
		case l.IsBudget():
			reset.Budgets = append(reset.Budgets, l)
		default:
			reset.Limits = append(reset.Limits, l)
		}
	}
	if len(reset.Limits) == 0 {
		return RuleReset{}, fmt.Errorf("%w: %s is a budget, which loses nothing in an edit, and is reset for one customer "+
			"at a time; name them with key=value instead of --rule", ErrKeyLimit, limitID(rule, *reset.Budgets[0]))
	}
	return reset, nil
}

// Generations returns the generations after the reset, in the configuration with the given version. All keys of the
// limits get that number, and so a name under which nothing was counted yet.
func (r RuleReset) Generations(before quota.Generations, version uint64) quota.Generations {
	rates := slices.Clone(before.Rates)
	for _, l := range r.Limits {
		rates = slices.DeleteFunc(rates, func(g quota.Generation) bool { return g.Rule == r.Rule.ID && g.Limit == l.Name })
		rates = append(rates, quota.Generation{Rule: r.Rule.ID, Limit: l.Name, Number: version})
	}
	return quota.Generations{Unused: version, Rates: rates}
}
