package rules

import "github.com/quorate/quorate/coordinator/quota"

// strict reads the key `strict` of a document. If one document of a domain has it, it holds for the whole domain.
func (b *builder) strict(f field, domain string) {
	if !b.since(quota.InvoiceVersion, f).Bool() {
		return
	}
	if b.set.strict == nil {
		b.set.strict = map[string]*Rule{}
	}
	b.set.strict[domain] = standIn(domain, "#strict")
}

// IsStrict reports whether a domain denies the descriptors that its documents do not name.
func (s *Set) IsStrict(domain string) bool { return s != nil && s.strict[domain] != nil }

// Refusal returns what stands in the place of a rule if a strict domain denies a descriptor, and otherwise nil.
// Its ID is "domain#strict", and its limit is 0. The entries are as Match takes them.
//
// A descriptor of the document without limit and children is written there to exempt what it matches. That is no
// typo, and is not denied.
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
	if lacksAnEntry := n.rule == nil && len(n.children) > 0; lacksAnEntry {
		return s.strict[domain]
	}
	return nil
}

// refusal says what happens to a descriptor that a domain does not name, if the domain is strict.
func (t *trace) refusal(s *Set, domain string) {
	if s.IsStrict(domain) {
		t.say("the domain has `strict: true`, so such a request is denied")
	}
}
