package rules

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A request sometimes has to be stored, and decided later by another agent. This file removes the secrets from its
// descriptors, and keeps enough to find the same rule and keys again: each secret's digest, and the pattern that it
// matched. Under `{key: api_key, value: "pro_*", hash_value: true}`, api_key=pro_123 becomes api_key=pro_* and a
// digest. Digests travel beside the entries, so that a client cannot send one to spend somebody else's tokens.

// Conceal returns a copy of resolved entries without their secrets, and a digest for each entry, which is empty if its
// value is kept. digests is nil if all values are kept. o is the descriptor's override, if any. It is for quorate's own
// use.
//
// If nothing counts the descriptor, all its values are treated as secrets, because a rule that hashed them may have
// been removed, or a key may be misspelt.
func (s *Set) Conceal(domain string, entries []Entry, o Override) (concealed []Entry, digests []string) {
	hasRule := s.Match(domain, entries) != nil
	_, override, _ := s.Overridden(domain, entries, o)
	encodings := s.entryEncodings(domain, entries)
	concealed = slices.Clone(entries)
	for i, e := range entries {
		isUncounted := !hasRule && override == nil
		isShared := hasRule && encodings[i].share
		if e.Value == "" || !isUncounted && !isShared && !encodings[i].hash {
			continue
		}
		if digests == nil {
			digests = make([]string, len(entries))
		}
		digests[i] = encodings[i].digestOf(e.Value)
		concealed[i].Value = encodings[i].pattern
	}
	return concealed, digests
}

// entryEncodings returns, for each entry, the encoding of the descriptor that it matches. As in override keys, an
// unmatched entry is hashed if its key is hashed anywhere in the domain.
func (s *Set) entryEncodings(domain string, entries []Entry) []encoding {
	all := make([]encoding, len(entries))
	if !s.HasDomain(domain) {
		return all
	}
	root := s.domains[domain]
	n := root
	for i, e := range entries {
		if n != nil {
			n = n.child(e)
		}
		if n != nil {
			all[i] = n.encoding()
		} else {
			all[i].hash = root.hides[e.Key]
		}
	}
	return all
}

// ConcealedMatch is what Match and Overridden would return for the original entries. It is for quorate's own use.
type ConcealedMatch struct {
	// Rule is the result of Match. KeyRule is a copy of it that builds the original keys from the concealed entries.
	Rule, KeyRule *Rule
	// These are the results of Overridden.
	OverrideRule *Rule
	Override     *Limit
	OverrideKey  quota.Key
}

// MatchConcealed matches the results of Conceal. Nothing matches if the rules have since changed to require a value
// that was removed. It is for quorate's own use.
func (s *Set) MatchConcealed(domain string, entries []Entry, digests []string, o Override) (m ConcealedMatch) {
	if !s.HasDomain(domain) || len(digests) != len(entries) {
		return m
	}
	entries, rule := s.domains[domain].followDigests(entries, digests)
	for i, c := range s.entryEncodings(domain, entries) {
		needsValue := !c.hash && (!c.share || rule == nil)
		if digests[i] != "" && (needsValue || !isDigest(digests[i])) {
			return m
		}
	}
	return s.concealedMatch(domain, rule, entries, digests, o)
}

// concealedMatch completes the results of followDigests.
func (s *Set) concealedMatch(domain string, rule *Rule, entries []Entry, digests []string, o Override) ConcealedMatch {
	var m ConcealedMatch
	m.OverrideRule, m.Override, m.OverrideKey = s.overridden(domain, entries, o, digests)
	if rule == nil {
		return m
	}
	encodings := withDigests(rule.encodings, digests)
	m.Rule = cmp.Or(s.single[rule][string(appendEntries(nil, domain, entries, encodings))], rule)
	m.KeyRule = new(*m.Rule)
	m.KeyRule.encodings = encodings
	return m
}

// followDigests returns a copy of the concealed entries and the rule that they match, or nil. Secrets that appear
// literally in the rules are restored in the copy.
func (n *node) followDigests(concealed []Entry, digests []string) ([]Entry, *Rule) {
	entries := slices.Clone(concealed)
	for i := range entries {
		if exact := n.digests[Entry{entries[i].Key, digests[i]}]; exact != nil {
			entries[i].Value = exact.value
		}
		n = n.child(entries[i])
		if n == nil {
			return entries, nil
		}
	}
	return entries, n.rule
}
