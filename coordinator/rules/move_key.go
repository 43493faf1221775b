package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Counting is BudgetOf, but it also returns nil for the key of a counter that names its customers by other keys now.
func (s *Set) Counting(k quota.Key) (*Rule, *Limit) {
	rule, l := s.BudgetOf(k)
	if l == nil || l.Counter == "" {
		return rule, l
	}
	var buf [8]Part
	_, parts, _, _, _ := decodeKey(EntriesOf(k), buf[:0]) // BudgetOf has decoded it
	if !rule.namesCustomerBy(parts) {
		return nil, nil
	}
	return rule, l
}

// namesCustomerBy reports whether the descriptors without a fixed value give the key of a counter these parts.
func (r *Rule) namesCustomerBy(parts []Part) bool {
	for n := r.node; n.parent != nil; n = n.parent {
		if !n.namesCustomer() {
			continue
		}
		if len(parts) == 0 {
			return false
		}
		p := parts[len(parts)-1]
		if p.Key != n.key || n.hash && p.Digest == "" && p.Value != "" {
			return false
		}
		parts = parts[:len(parts)-1]
	}
	return len(parts) == 0
}

// Heir returns the key to which an account moves that the set does not count, "" if it does not move.
func (s *Set) Heir(k quota.Key, moves Moves) quota.Key {
	if len(moves) == 0 {
		return ""
	}
	class, customer := s.formerClass(k)
	i, moved := s.budgets.classes[moves.To(class)]
	if !moved {
		return ""
	}
	to := s.budgets.all[i]
	heir := to.keyFor(customer)
	if _, l := s.Counting(heir); l.Class() != to.Limit.class {
		return ""
	}
	return heir
}

// formerClass returns the class that has counted a key, and the parts of the key that name the customer. The class is
// "" if its rule is gone.
func (s *Set) formerClass(k quota.Key) (class string, customer []Part) {
	id, err := DecodeBudgetKey(k)
	if err != nil || strings.Contains(string(k), overrideSpan) {
		return "", nil
	}
	if strings.Contains(string(k), counterSpan) {
		return counterClass(id.Domain, id.Limit), id.Parts
	}
	rule := s.counting(id.Domain, id.Parts)
	if rule == nil {
		return "", nil
	}
	for i, n := range rule.node.path() {
		if n.namesCustomer() {
			customer = append(customer, id.Parts[i])
		}
	}
	return limitClass(rule, id.Limit), customer
}

// keyFor returns the key of a customer's account, "" if the budget names its customers by other keys.
func (b Budget) keyFor(customer []Part) quota.Key {
	id := Identity{Domain: b.Rule.Domain, Parts: make([]Part, 0, 4)}
	shared := b.Limit.Counter != ""
	for _, n := range b.Rule.node.path() {
		if !n.namesCustomer() {
			if !shared {
				id.Parts = append(id.Parts, n.sample(0))
			}
			continue
		}
		if len(customer) == 0 {
			return ""
		}
		p := customer[0]
		customer = customer[1:]
		if p.Digest != "" { // only the key of a limit has the pattern beside a digest
			p = Part{Key: p.Key, Digest: p.Digest}
			if !shared && n.pieces != nil {
				p = Part{Key: p.Key, Digest: p.Digest, Value: n.value, Pattern: true}
			}
		}
		id.Parts = append(id.Parts, p)
	}
	if len(customer) > 0 {
		return ""
	}
	if shared {
		return quota.Key(appendEscaped([]byte(string(id.Key())+counterSpan), b.Limit.Counter))
	}
	id.Limit = b.Limit.Name
	return id.Key()
}

// Edit is two sets of rules, of which the new one takes the place of the old one.
type Edit struct {
	old, new *Set
	moves    Moves
	// hidden has the classes that stay, and whose keys have other digests now.
	hidden map[string]bool
}

// NewEdit returns an edit in a cluster of some version.
func NewEdit(old, new *Set, cluster quota.ClusterVersion) *Edit {
	e := &Edit{old: old, new: new, hidden: map[string]bool{}}
	if movesAccounts(cluster) {
		e.moves = MovesOf(old, new)
	}
	for _, was := range old.Budgets() {
		class := was.Limit.class
		if to := e.moves.To(class); to != "" {
			class = to
		}
		if new.hasClass(class) {
			now := new.budgets.all[new.budgets.classes[class]]
			e.hidden[was.Limit.class] = customerOf(was.Rule.node) != customerOf(now.Rule.node)
		}
	}
	return e
}

// Keeps returns the key and the budget that an account has after the edit. was counts it before. The budget is nil if
// the edit strands the account.
func (e *Edit) Keeps(k quota.Key, was *Limit) (quota.Key, *Limit) {
	if e.hidden[was.Class()] || e.losesSpelling(k) {
		return k, nil
	}
	if _, l := e.new.Counting(k); l != nil {
		return k, l
	}
	heir := e.new.Heir(k, e.moves)
	_, l := e.new.Counting(heir)
	return heir, l
}

// Gone is the function Gone without the budgets whose accounts move.
func (e *Edit) Gone() []string {
	limits := e.old.limitsByID()
	return slices.DeleteFunc(Gone(e.old, e.new), func(id string) bool { return e.moves.To(limits[id].Class()) != "" })
}

// Advice says how the new rules can keep the accounts of budgets that are gone, where a rule has new ones beside them.
func (e *Edit) Advice() (lines []string) {
	for _, s := range successions(e.old, e.new) {
		for _, lost := range s.lost {
			var heirs []string
			for _, l := range s.gained {
				if !l.renamed && l.sameUnit(lost) {
					heirs = append(heirs, fmt.Sprintf("%q", l.Name))
				}
			}
			if len(heirs) == 0 || e.moves.To(lost.class) != "" {
				continue
			}
			name := lost.Name
			if lost.Counter != "" {
				name = lost.Counter
			}
			lines = append(lines, fmt.Sprintf("%s: to keep the accounts, add this line to the `quota` of the limit %s:  was: %q",
				s.rule.ID, strings.Join(heirs, " or "), name))
		}
	}
	return lines
}

// KeepsClasses reports whether each key that a budget of old counts, and no override, has the same class in new. If in
// doubt it returns false. It looks at rules, not at keys.
func KeepsClasses(old, new *Set) bool {
	for _, was := range old.Rules() {
		budgets := was.budgetLimits()
		if len(budgets) == 0 {
			continue
		}
		if !new.HasDomain(was.Domain) {
			return false
		}
		now := twinOf(was.node, new.domains[was.Domain])
		if now == nil || now.rule == nil {
			return false
		}
		kept := now.rule.budgetLimits()
		for _, l := range budgets {
			if !slices.ContainsFunc(kept, func(o *Limit) bool { return o.class == l.class }) {
				return false
			}
		}
	}
	return true
}

// maxRivals bounds the descriptors with one key that twinOf compares. It is called for each of them.
const maxRivals = 256

// twinOf returns the descriptor below root that takes exactly the keys of n, or nil.
func twinOf(n, root *node) *node {
	twin := root
	for _, step := range n.path() {
		rivals := step.parent.byKey[step.key]
		if len(rivals) > maxRivals || !slices.EqualFunc(rivals, twin.byKey[step.key], (*node).matchesLike) {
			return nil
		}
		twin = twin.exact[Entry{step.key, step.value}]
	}
	return twin
}

func (n *node) matchesLike(o *node) bool {
	return n.value == o.value && n.share == o.share && n.hash == o.hash && n.ranged == o.ranged && n.caseless == o.caseless
}

// IsOverrideAccount reports whether a key is that of a budget that requests bring, whatever the rules are.
func IsOverrideAccount(k quota.Key) bool { return strings.Contains(string(k), overrideSpan) }
