package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// EntryKeys returns the keys that the rules of a domain have. A key is true if it says who a request is from, and false
// if it has only fixed values, like the name of a plan.
func (s *Set) EntryKeys(domain string) map[string]bool {
	keys := map[string]bool{}
	for _, rule := range s.Rules() {
		if rule.Domain != domain {
			continue
		}
		for _, e := range rule.Path() {
			keys[e.Key] = keys[e.Key] || e.Value == "" || strings.Contains(e.Value, "*")
		}
	}
	return keys
}

// DescriptorKey returns a key that shows a descriptor to people, whether or not a rule matches it. known is
// EntryKeys(domain). The key hides the values that some rule hides, and those of keys that no rule has: a misspelt key
// can have a secret.
func (s *Set) DescriptorKey(domain string, entries []Entry, known map[string]bool) quota.Key {
	id := Identity{Domain: domain}
	root := s.domains[domain]
	for _, e := range entries {
		part := Part{Key: e.Key, Value: e.Value}
		_, isKnown := known[e.Key]
		isSecret := !isKnown || root == nil || root.hides[e.Key]
		if e.Value != "" && isSecret || len(e.Value) > maxValue {
			part = Part{Key: e.Key, Digest: Digest(e.Value)}
		}
		id.Parts = append(id.Parts, part)
	}
	slices.SortStableFunc(id.Parts, func(a, b Part) int { return cmp.Compare(a.Key, b.Key) })
	return id.Key()
}
