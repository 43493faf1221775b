package rules

import "github.com/quorate/quorate/coordinator/quota"

// strict parses a document's `strict` field. Setting it in any document makes the whole domain strict.
func (b *builder) strict(f field, domain string) {
	if !b.since(quota.InvoiceVersion, f).Bool() {
		return
	}
	if b.set.strict == nil {
		b.set.strict = map[string]*Rule{}
	}
	b.set.strict[domain] = placeholderRule(domain, "#strict")
}

// IsStrict reports whether a domain denies unmatched descriptors.
func (s *Set) IsStrict(domain string) bool { return s != nil && s.strict[domain] != nil }

// Refusal returns a placeholder rule if a strict domain denies the descriptor, and otherwise nil. Its ID is
// "domain#strict" and its limit is 0. It takes the same entries as Match.
//
// A descriptor with no limit and no children is a deliberate exemption, so requests that match it are not denied.
func (s *Set) Refusal(domain string, entries []Entry) *Rule {
	if !s.IsStrict(domain) {
		return nil
	}
	n := s.domains[domain]
	for i := 0; n != nil && i < len(entries); i++ {
		n = n.child(entries[i])
	}
	if n == nil || len(entries) == 0 {
		return s.strict[domain]
	}
	if incomplete := n.rule == nil && len(n.children) > 0; incomplete {
		return s.strict[domain]
	}
	return nil
}

// refusal notes in the trace that a strict domain denies the unmatched descriptor.
func (t *trace) refusal(s *Set, domain string) {
	if s.IsStrict(domain) {
		t.say("the domain has `strict: true`, so a request with exactly these keys would be denied")
	}
}
