package rules

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// An account's key includes the name of its limit or counter, so a rename must migrate the accounts to new keys, or
// they would be orphaned. Migration requires quota.InvoiceVersion.

// Move migrates the accounts of one budget class to another.
type Move struct{ From, To string }

// Moves is sorted by From, which is unique.
type Moves []Move

// To returns the destination of a class's accounts, or "" if they do not move.
func (ms Moves) To(from string) string {
	i, found := slices.BinarySearchFunc(ms, from, func(m Move, from string) int { return strings.Compare(m.From, from) })
	if !found {
		return ""
	}
	return ms[i].To
}

// Then composes ms with the moves of the next edit. Earlier moves are retained because regions may still report usage
// under old keys.
func (ms Moves) Then(old, new *Set) Moves {
	edit := MovesOf(old, new)
	all := map[string]string{}
	for _, m := range ms {
		if to := edit.To(m.To); to != "" {
			m.To = to
		}
		if !new.hasClass(m.From) && new.hasClass(m.To) {
			all[m.From] = m.To
		}
	}
	for _, m := range edit {
		all[m.From] = m.To
	}
	return sortedMoves(all)
}

// MovesOf returns the moves caused by an edit. A removed budget moves to the budget in its rule that names it in `was`,
// or else to the only new one with the same period. It does not move if the destination is ambiguous.
func MovesOf(old, new *Set) Moves {
	all := map[string]string{}
	add := func(from string, to *Limit) {
		if new.hasClass(from) {
			return
		}
		if other, seen := all[from]; seen && other != to.class {
			all[from] = ""
			return
		}
		all[from] = to.class
	}
	for _, r := range new.Rules() {
		for _, l := range r.budgetLimits() {
			if l.renamed {
				add(limitClass(r, l.was), l)
				add(counterClass(r.Domain, l.was), l)
			}
		}
	}
	explicit := maps.Clone(all)
	for _, s := range budgetChanges(old, new) {
		for _, removed := range s.removed {
			if _, has := explicit[removed.class]; has {
				continue
			}
			if successor := s.uniqueSuccessor(removed); successor != nil {
				add(removed.class, successor)
			}
		}
	}
	return sortedMoves(all)
}

// sortedMoves converts a map to Moves, skipping empty destinations.
func sortedMoves(all map[string]string) (ms Moves) {
	for _, from := range slices.Sorted(maps.Keys(all)) {
		if all[from] != "" {
			ms = append(ms, Move{from, all[from]})
		}
	}
	return ms
}

// budgetChange describes a rule from which an edit removed budgets.
type budgetChange struct {
	rule *Rule
	// removed holds the budgets whose class no longer exists in any rule, and added those that are new in this rule.
	removed, added []*Limit
}

func budgetChanges(old, new *Set) (all []budgetChange) {
	newRules := new.rulesByID()
	for _, oldRule := range old.Rules() {
		s := budgetChange{rule: newRules[oldRule.ID]}
		oldBudgets := oldRule.budgetLimits()
		for _, l := range oldBudgets {
			if !new.hasClass(l.class) {
				s.removed = append(s.removed, l)
			}
		}
		if s.rule == nil || len(s.removed) == 0 {
			continue
		}
		for _, l := range s.rule.budgetLimits() {
			if !slices.ContainsFunc(oldBudgets, func(h *Limit) bool { return h.class == l.class }) {
				s.added = append(s.added, l)
			}
		}
		all = append(all, s)
	}
	return all
}

// uniqueSuccessor returns the added budget that unambiguously replaces a removed one, or nil. It prefers a limit with
// the same
// name, whose counter has changed, and otherwise matches by period.
func (s budgetChange) uniqueSuccessor(removed *Limit) *Limit {
	var candidates []*Limit
	for _, l := range s.added {
		if l.Name == removed.Name && l.sameUnit(removed) {
			return l
		}
		if !l.renamed && l.countsLike(removed) && !slices.ContainsFunc(s.removed, l.hasNameOf) {
			candidates = append(candidates, l)
		}
	}
	ambiguous := slices.ContainsFunc(s.removed, func(o *Limit) bool { return o != removed && o.countsLike(removed) })
	if len(candidates) != 1 || ambiguous {
		return nil
	}
	return candidates[0]
}

func (l *Limit) hasNameOf(o *Limit) bool { return l.Name == o.Name }

func (l *Limit) sameUnit(o *Limit) bool { return max(1, l.HitsPerRequest) == max(1, o.HitsPerRequest) }

func (l *Limit) countsLike(o *Limit) bool {
	if (l.final || o.final) && l.meter != o.meter { // a final meter that is added beside a budget is not its successor
		return false
	}
	return l.Rate.Per == o.Rate.Per && l.prepaid == o.prepaid && l.sameUnit(o)
}

func (r *Rule) budgetLimits() (all []*Limit) {
	for i := range r.Limits {
		if r.Limits[i].IsBudget() {
			all = append(all, &r.Limits[i])
		}
	}
	return all
}

func (s *Set) rulesByID() map[string]*Rule {
	all := map[string]*Rule{}
	for _, r := range s.Rules() {
		all[r.ID] = r
	}
	return all
}

func (s *Set) hasClass(class string) bool {
	if s == nil {
		return false
	}
	_, has := s.budgets.classes[class]
	return has
}

func limitClass(r *Rule, name string) string { return r.ID + "#" + escapeLabel(name, "#") }

func counterClass(domain, name string) string {
	return escapeLabel(domain, "/") + counterMarker + escapeLabel(name, "/")
}

// was parses the `was` field. The rest of the limit must already be parsed.
func (b *builder) was(f field, l *Limit) {
	f = b.since(quota.InvoiceVersion, f)
	if !f.Exists() || l.Rate.Per == 0 {
		return
	}
	if !l.IsBudget() {
		f.KeyProblem("`was` requires a period of a day or longer, without `shape` or `on_disconnect: hold`; remove it")
		return
	}
	l.was, l.renamed = f.Text()
}

// checkFormerNames rejects a `was` that names another budget of the same rule, which still owns the accounts.
func checkFormerNames(r *Rule, limits field) {
	all := r.budgetLimits()
	for _, l := range all {
		usesFormerName := func(o *Limit) bool { return o != l && o.Counter == "" && o.Name == l.was }
		if l.renamed && slices.ContainsFunc(all, usesFormerName) {
			limits.Problem("the limit %s was named %s, but another limit now has that name and its accounts; "+
				"rename the other limit", quoted(l.Name), quoted(l.was))
		}
	}
}
