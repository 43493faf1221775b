package rules

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// The key of an account has the name of its limit or its counter. So an edit that changes such a name must move the
// accounts to other keys, or no rule would count them any more. They move from quota.InvoiceVersion on.

// Move says that the accounts of a class of budgets become those of another.
type Move struct{ From, To string }

// Moves are sorted by From, and have each From once.
type Moves []Move

// To returns the class to which the accounts of a class move, "" for none.
func (ms Moves) To(from string) string {
	i, found := slices.BinarySearchFunc(ms, from, func(m Move, from string) int { return strings.Compare(m.From, from) })
	if !found {
		return ""
	}
	return ms[i].To
}

// Then returns the moves that hold after one more edit: those of the edit, and the earlier ones, which regions need
// that still report under former keys.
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

// MovesOf returns the moves of an edit. A budget that is gone moves to the one of its rule that names it with `was`,
// or else to the only new one with the same period. It does not move if that gives it two heirs.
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
	named := maps.Clone(all)
	for _, s := range successions(old, new) {
		for _, lost := range s.lost {
			if _, has := named[lost.class]; has {
				continue
			}
			if heir := s.onlyHeir(lost); heir != nil {
				add(lost.class, heir)
			}
		}
	}
	return sortedMoves(all)
}

// sortedMoves leaves out the classes that move to "".
func sortedMoves(all map[string]string) (ms Moves) {
	for _, from := range slices.Sorted(maps.Keys(all)) {
		if all[from] != "" {
			ms = append(ms, Move{from, all[from]})
		}
	}
	return ms
}

// succession is a rule that has lost budgets in an edit.
type succession struct {
	rule *Rule
	// lost are the budgets whose class no rule has any more. gained are those that are new in this rule.
	lost, gained []*Limit
}

func successions(old, new *Set) (all []succession) {
	now := new.rulesByID()
	for _, was := range old.Rules() {
		s := succession{rule: now[was.ID]}
		had := was.budgetLimits()
		for _, l := range had {
			if !new.hasClass(l.class) {
				s.lost = append(s.lost, l)
			}
		}
		if s.rule == nil || len(s.lost) == 0 {
			continue
		}
		for _, l := range s.rule.budgetLimits() {
			if !slices.ContainsFunc(had, func(h *Limit) bool { return h.class == l.class }) {
				s.gained = append(s.gained, l)
			}
		}
		all = append(all, s)
	}
	return all
}

// onlyHeir returns the new budget that can only be a lost one under another name, or nil. A limit that has kept its
// name, and has got another counter, is that. Otherwise the period decides.
func (s succession) onlyHeir(lost *Limit) *Limit {
	var heirs []*Limit
	for _, l := range s.gained {
		if l.Name == lost.Name && l.sameUnit(lost) {
			return l
		}
		if !l.renamed && l.countsLike(lost) && !slices.ContainsFunc(s.lost, l.hasNameOf) {
			heirs = append(heirs, l)
		}
	}
	hasRival := slices.ContainsFunc(s.lost, func(o *Limit) bool { return o != lost && o.countsLike(lost) })
	if len(heirs) != 1 || hasRival {
		return nil
	}
	return heirs[0]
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
	return escapeLabel(domain, "/") + counterSpan + escapeLabel(name, "/")
}

// was reads the key `was` of a limit that is complete otherwise.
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

// checkFormerNames reports a budget that was called as another one of its rule is now. That one has the accounts.
func checkFormerNames(r *Rule, limits field) {
	all := r.budgetLimits()
	for _, l := range all {
		keeps := func(o *Limit) bool { return o != l && o.Counter == "" && o.Name == l.was }
		if l.renamed && slices.ContainsFunc(all, keeps) {
			limits.Problem("the limit %s was named %s, but another limit now has that name and its accounts; "+
				"rename the other limit", quoted(l.Name), quoted(l.was))
		}
	}
}
