package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// EntryKeys returns the descriptor keys used in a domain. A key maps to true if it identifies the caller, and to false
// if it has only fixed values, like plan names.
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

// DescriptorKey returns a display key for a descriptor, whether or not a rule matches it. known is EntryKeys(domain). A
// value is hashed if any rule hashes it, or if its key is unknown, because a misspelt key may carry a secret.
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
