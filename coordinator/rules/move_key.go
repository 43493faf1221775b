package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Counting is like BudgetOf, but also returns nil if the key's counter now identifies customers by different keys.
func (s *Set) Counting(k quota.Key) (*Rule, *Limit) {
	rule, l := s.BudgetOf(k)
	if l == nil || l.Counter == "" {
		return rule, l
	}
	var buf [8]Part
	_, parts, _, _, _ := decodeKey(EntriesOf(k), buf[:0]) // BudgetOf has decoded it
	if !rule.matchesCustomerParts(parts) {
		return nil, nil
	}
	return rule, l
}

// matchesCustomerParts reports whether the parts of a counter key match the rule's customer descriptors.
func (r *Rule) matchesCustomerParts(parts []Part) bool {
	for n := r.node; n.parent != nil; n = n.parent {
		if !n.identifiesCustomer() {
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

// Heir returns the new key of an account that the set no longer tracks, or "" if it does not move.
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
	newKey := to.keyFor(customer)
	if _, l := s.Counting(newKey); l.Class() != to.Limit.class {
		return ""
	}
	return newKey
}

// formerClass returns the class that a key belonged to, and the parts that identify the customer. The class is "" if
// the rule was removed.
func (s *Set) formerClass(k quota.Key) (class string, customer []Part) {
	id, err := DecodeBudgetKey(k)
	if err != nil || strings.Contains(string(k), overrideMarker) {
		return "", nil
	}
	if strings.Contains(string(k), counterMarker) {
		return counterClass(id.Domain, id.Limit), id.Parts
	}
	rule := s.counting(id.Domain, id.Parts)
	if rule == nil {
		return "", nil
	}
	for i, n := range rule.node.path() {
		if n.identifiesCustomer() {
			customer = append(customer, id.Parts[i])
		}
	}
	return limitClass(rule, id.Limit), customer
}

// keyFor returns a customer's account key, or "" if the budget identifies customers by different keys.
func (b Budget) keyFor(customer []Part) quota.Key {
	id := Identity{Domain: b.Rule.Domain, Parts: make([]Part, 0, 4)}
	shared := b.Limit.Counter != ""
	for _, n := range b.Rule.node.path() {
		if !n.identifiesCustomer() {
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
		if p.Digest != "" { // counter keys omit the pattern next to a digest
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
		return quota.Key(appendEscaped([]byte(string(id.Key())+counterMarker), b.Limit.Counter))
	}
	id.Limit = b.Limit.Name
	return id.Key()
}

// Edit is the replacement of one rule set by another.
type Edit struct {
	old, new *Set
	moves    Moves
	// rekeyed marks the surviving classes whose customer keys or hashing have changed.
	rekeyed map[string]bool
}

// NewEdit returns the edit from old to new at the given cluster version.
func NewEdit(old, new *Set, cluster quota.ClusterVersion) *Edit {
	e := &Edit{old: old, new: new, rekeyed: map[string]bool{}}
	if movesAccounts(cluster) {
		e.moves = MovesOf(old, new)
	}
	for _, oldBudget := range old.Budgets() {
		class := oldBudget.Limit.class
		if to := e.moves.To(class); to != "" {
			class = to
		}
		if new.hasClass(class) {
			newBudget := new.budgets.all[new.budgets.classes[class]]
			oldKeys := describeCustomerKeys(oldBudget.Rule.node)
			e.rekeyed[oldBudget.Limit.class] = oldKeys != describeCustomerKeys(newBudget.Rule.node)
		}
	}
	return e
}

// Keeps returns an account's key and budget after the edit, given its previous budget. The budget is nil if the edit
// orphans the account.
func (e *Edit) Keeps(k quota.Key, previous *Limit) (quota.Key, *Limit) {
	if e.rekeyed[previous.Class()] || e.orphansByFolding(k) {
		return k, nil
	}
	if _, l := e.new.Counting(k); l != nil {
		return k, l
	}
	newKey := e.new.Heir(k, e.moves)
	_, l := e.new.Counting(newKey)
	return newKey, l
}

// Gone is like the Gone function, but omits budgets whose accounts are migrated.
func (e *Edit) Gone() []string {
	limits := e.old.limitsByID()
	return slices.DeleteFunc(Gone(e.old, e.new), func(id string) bool { return e.moves.To(limits[id].Class()) != "" })
}

// Advice suggests `was` settings that would preserve the accounts of removed budgets, for rules that also gain budgets.
func (e *Edit) Advice() (lines []string) {
	for _, s := range budgetChanges(e.old, e.new) {
		for _, removed := range s.removed {
			var candidates []string
			for _, l := range s.added {
				if !l.renamed && l.sameUnit(removed) {
					candidates = append(candidates, fmt.Sprintf("%q", l.Name))
				}
			}
			if len(candidates) == 0 || e.moves.To(removed.class) != "" {
				continue
			}
			name := removed.Name
			if removed.Counter != "" {
				name = removed.Counter
			}
			lines = append(lines, fmt.Sprintf("%s: to keep the accounts, add this line to the `quota` of the limit %s:  was: %q",
				s.rule.ID, strings.Join(candidates, " or "), name))
		}
	}
	return lines
}

// KeepsClasses reports whether every budget key of old, except overrides, has the same class in new. It compares rules
// rather than keys, and is conservative: false negatives are possible.
func KeepsClasses(old, new *Set) bool {
	for _, oldRule := range old.Rules() {
		budgets := oldRule.budgetLimits()
		if len(budgets) == 0 {
			continue
		}
		if !new.HasDomain(oldRule.Domain) {
			return false
		}
		newNode := equivalentNode(oldRule.node, new.domains[oldRule.Domain])
		if newNode == nil || newNode.rule == nil {
			return false
		}
		kept := newNode.rule.budgetLimits()
		for _, l := range budgets {
			if !slices.ContainsFunc(kept, func(o *Limit) bool { return o.class == l.class }) {
				return false
			}
		}
	}
	return true
}

// maxSiblings caps the sibling descriptors that equivalentNode compares, because the total cost is quadratic.
const maxSiblings = 256

// equivalentNode returns the descriptor below root that matches exactly the same keys as n, or nil.
func equivalentNode(n, root *node) *node {
	match := root
	for _, step := range n.path() {
		siblings := step.parent.byKey[step.key]
		if len(siblings) > maxSiblings || !slices.EqualFunc(siblings, match.byKey[step.key], (*node).matchesLike) {
			return nil
		}
		match = match.exact[Entry{step.key, step.value}]
	}
	return match
}

func (n *node) matchesLike(o *node) bool {
	return n.value == o.value && n.share == o.share && n.hash == o.hash && n.ranged == o.ranged && n.caseless == o.caseless
}

// IsOverrideAccount reports whether a key belongs to an override budget. It does not depend on the rules.
func IsOverrideAccount(k quota.Key) bool { return strings.Contains(string(k), overrideMarker) }
