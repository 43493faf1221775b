package rules

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Lineage is the rename history of a budget. It is for quorate's own use.
type Lineage struct {
	// Plans has the limit of each rule that shares the budget. Without a counter, there is one.
	Plans []quota.Tokens
	Names []FormerName

	set *Set
}

// FormerName is a class whose accounts have moved.
type FormerName struct {
	Class string
	// Plans holds the indexes in Lineage.Plans of the plans that may have used this name. It is never empty.
	Plans []int

	// budget is populated only with the fields that keyFor needs.
	budget Budget
}

// Lineages returns the lineage of every renamed budget, by class. It is the inverse of Heir. older holds earlier rule
// sets, which are used to find the plans of a former counter.
func (s *Set) Lineages(moves Moves, older []*Set) map[string]*Lineage {
	if len(moves) == 0 {
		return nil
	}
	all := map[string]*Lineage{}
	byID := s.rulesByID()
	for _, m := range moves {
		if !s.hasClass(m.To) {
			continue
		}
		current := s.budgets.all[s.budgets.classes[m.To]]
		former := formerBudget(m.From, current, byID)
		if former.Rule == nil {
			continue
		}
		plans, limits := s.plansSharing(current)
		if all[m.To] == nil {
			all[m.To] = &Lineage{Plans: limits, set: s}
		}
		name := FormerName{Class: m.From, Plans: planIndexes(plans, former.formerRules(older)), budget: former}
		all[m.To].Names = append(all[m.To].Names, name)
	}
	return all
}

// Keys maps a customer's current key to their key under each of Names, or to "" where there was none.
func (l *Lineage) Keys(current quota.Key) []quota.Key {
	_, customer := l.set.formerClass(current)
	keys := make([]quota.Key, len(l.Names))
	for i, name := range l.Names {
		keys[i] = name.budget.keyFor(customer)
	}
	return keys
}

// formerBudget reconstructs a budget that produces the keys of a former class. Its Rule is nil if the rule was removed.
func formerBudget(class string, current Budget, byID map[string]*Rule) Budget {
	if counter, isCounter := strings.CutPrefix(class, counterClass(current.Rule.Domain, "")); isCounter {
		return Budget{Rule: current.Rule, Limit: &Limit{Counter: unescapeLabel(counter), class: class}}
	}
	end := strings.LastIndexByte(class, '#')
	if end < 0 { // a backup can name any class
		return Budget{}
	}
	return Budget{Rule: byID[class[:end]], Limit: &Limit{Name: unescapeLabel(class[end+1:]), class: class}}
}

// formerRules returns the rules that are known to have had a former budget.
func (b Budget) formerRules(older []*Set) (all []*Rule) {
	if b.Limit.Counter == "" {
		return []*Rule{b.Rule}
	}
	for _, set := range older {
		if set.hasClass(b.Limit.class) {
			all = append(all, set.budgets.plans[b.Limit.class]...)
		}
	}
	return all
}

// plansSharing returns the rules that have a budget, and the limit of each.
func (s *Set) plansSharing(b Budget) (plans []*Rule, limits []quota.Tokens) {
	plans = s.budgets.plans[b.Limit.class]
	if len(plans) == 0 {
		plans = []*Rule{b.Rule}
	}
	for _, r := range plans {
		i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.class == b.Limit.class })
		limits = append(limits, r.Limits[i].Burst)
	}
	return plans, limits
}

// planIndexes returns the indexes of subset in plans. If subset is empty or includes a rule that is no longer a plan,
// the customers could be on any plan, so it returns all indexes.
func planIndexes(plans, subset []*Rule) (indexes []int) {
	isIn := func(all []*Rule, r *Rule) bool {
		return slices.ContainsFunc(all, func(other *Rule) bool { return other.ID == r.ID })
	}
	ambiguous := len(subset) == 0 || slices.ContainsFunc(subset, func(r *Rule) bool { return !isIn(plans, r) })
	for i, plan := range plans {
		if ambiguous || isIn(subset, plan) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// unescapeLabel is the inverse of escapeLabel.
func unescapeLabel(label string) string {
	var text []byte
	for i := 0; i < len(label); i++ {
		c := label[i]
		if c == '%' && i+2 < len(label) {
			c = byte(unhex(label[i+1])<<4 | unhex(label[i+2]))
			i += 2
		}
		text = append(text, c)
	}
	return string(text)
}
