package rules

import "slices"

// A key's name does not show every credential: a gateway can count the bearer token under a key like `client`. Only
// the agent knows where a value is from, so it asks here whether the rules have made a choice for it.

// IsCredentialName reports whether a key or a header field is named like a credential, as X-Api-Key is.
func IsCredentialName(name string) bool { return credentialName.MatchString(name) }

// ExposedKey returns one of the secret keys whose value would be stored in plain text if these resolved entries were
// counted, although the rules do not say `hash_value: false`, and ClearCredentials does not list it. It returns "" if
// there is none.
func (s *Set) ExposedKey(domain string, entries []Entry, secrets []string) string {
	if !s.HasDomain(domain) {
		return ""
	}
	root := s.domains[domain]
	n := root
	for _, e := range entries {
		if n != nil {
			n = n.child(e)
		}
		if !slices.Contains(secrets, e.Key) || root.hides[e.Key] || n != nil && n.choosesHashing(root) {
			continue
		}
		isShared := n != nil && n.share && s.Match(domain, entries) != nil // only its pattern is counted
		if !isShared {
			return e.Key
		}
	}
	return ""
}

// choosesHashing reports whether the descriptor has `hash_value`, or is known to be in plain text.
func (n *node) choosesHashing(root *node) bool {
	return n.hashWritten || n.hash || n.isNamedCredential(root)
}

// MaskSecrets returns a copy of entries for reports. The values of the secret keys are replaced by their digests, as
// commands show them, unless the rules decide how these are shown.
func (s *Set) MaskSecrets(domain string, entries []Entry, secrets []string) []Entry {
	if !s.HasDomain(domain) {
		return entries // DescriptorKey hashes them all
	}
	masked := slices.Clone(entries)
	root := s.domains[domain]
	n := root
	for i, e := range entries {
		if n != nil {
			n = n.child(e)
		}
		isDecided := root.hides[e.Key] || n != nil && n.choosesHashing(root)
		if e.Value != "" && !isDecided && slices.Contains(secrets, e.Key) {
			masked[i].Value = "=" + Digest(e.Value)
		}
	}
	return masked
}
