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
// under old keys. A move to a class that the new rules lack is retained only if hasAccounts says so of that class.
func (ms Moves) Then(old, new *Set, hasAccounts func(class string) bool) Moves {
	edit := MovesOf(old, new)
	all := map[string]string{}
	for _, m := range ms {
		if to := edit.To(m.To); to != "" {
			m.To = to
		}
		if !new.hasClass(m.From) && (new.hasClass(m.To) || hasAccounts(m.To)) {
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

// HasBudget reports whether the set, which may be nil, has the budget of a class. It is for quorate's own use.
func (s *Set) HasBudget(class string) bool { return s.hasClass(class) }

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
		b.since(quota.CommandsVersion, f)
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
