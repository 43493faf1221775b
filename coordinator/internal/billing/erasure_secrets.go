package billing

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An erasure is written to the Raft log, so its selector must not contain a secret. A term normally has a value and its
// digest. If the value may be a secret, only the digest is written, unless a key was found that has the value in plain
// text: the log has it already then, and the digest would not match that key.

// secretTerms tracks which terms of an erasure must be reduced to their digests.
type secretTerms struct{ hashed, plain map[budget.Term]bool }

func newSecretTerms() secretTerms {
	return secretTerms{hashed: map[budget.Term]bool{}, plain: map[budget.Term]bool{}}
}

// noteRules marks the terms that the rules hash, or whose key they do not know: a misspelt key can have a secret.
func (st secretTerms) noteRules(set *rules.Set, domain string, entries []rules.Entry) {
	known := set.EntryKeys(domain)
	s := budget.Select(domain, entries)
	for i, t := range s.Terms {
		if !set.HasDomain(domain) || hasValue(set.DescriptorKey(domain, entries[i:i+1], known), s.Domain, t.Key, t.Hidden) {
			st.hashed[t] = true
		}
	}
}

// noteKey records in which form a stored key has each term. It may be from rules that have changed since.
func (st secretTerms) noteKey(all Spellings, k quota.Key) {
	for _, s := range all {
		for _, t := range s.Terms {
			st.hashed[t] = st.hashed[t] || hasValue(k, s.Domain, t.Key, t.Hidden)
			st.plain[t] = st.plain[t] || hasValue(k, s.Domain, t.Key, t.Value)
		}
	}
}

// redact returns a copy of s that is safe to write to the log.
func (st secretTerms) redact(s budget.Selector) budget.Selector {
	s.Terms = slices.Clone(s.Terms)
	for i, t := range s.Terms {
		if st.hashed[t] && !st.plain[t] {
			s.Terms[i].Value = t.Hidden
		}
	}
	return s
}

// hasValue reports whether k has a value in exactly this form. The strings are escaped as in a budget.Selector.
func hasValue(k quota.Key, domain, key, value string) bool {
	return budget.Selector{Domain: domain, Terms: []budget.Term{{Key: key, Value: value, Hidden: value}}}.Includes(k)
}
