package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A descriptor without `hash_value` is hashed if its key is named like a credential, or is hashed elsewhere in its
// domain. But hashing changes the keys of counters and accounts, so a descriptor that the cluster already counts in
// plain text stays so until an operator sets `hash_value: true`. credentials_clear.go has the new rules of such a key.

// credentialName matches keys like api_key, X-Api-Key and accessToken, but not api_key_id or tokens.
var credentialName = regexp.MustCompile(`(^|[^A-Za-z])(?i:` + credentialWords + `)$|` +
	`[a-z](ApiKey|APIKey|AccessKey|SecretKey|Token|Secret|Password|Cookie|Session(I[dD])?)$`)

const credentialWords = `(api|access|secret)[-_. ]?key|(access|auth)?token|secret|passw(or)?d|authorization|` +
	`bearer|jwt|credentials?|cookie|session([-_. ]?id)?`

// isFlag reports whether a value only says yes or no, as that of has_session does.
func isFlag(value string) bool {
	isValue := func(word string) bool { return strings.EqualFold(word, value) }
	return slices.ContainsFunc([]string{"true", "false", "yes", "no", "on", "off", "1", "0"}, isValue)
}

// keepsValues reports whether keys have the values that match the descriptor, or their digests. A value that repeats
// its key is Envoy Gateway's way to write none, and it uses the same keys for real values in other routes.
func (n *node) keepsValues() bool { return n.parent != nil && !n.share && n.value != n.key }

// chooseHashing applies the default of `hash_value` to a descriptor, whose mapping is item.
func (b *builder) chooseHashing(n *node, domain string, item field) {
	d := b.defaults
	if !d.appliesTo(domain) {
		return
	}
	if n.hash {
		d.noted[explicitSetting{domain: domain, hashedKey: n.key}] = true
	}
	if d.isCredential(domain, n) && !d.staysClear(domain, n) {
		n.hash = true
		b.add(addition{to: item.Value, settings: []Entry{{"hash_value", "true"}}})
	}
}

// isCredential reports whether a descriptor has no `hash_value`, and would be hashed in a new cluster.
func (d *defaulter) isCredential(domain string, n *node) bool {
	if !d.appliesTo(domain) || n.hashWritten || !n.keepsValues() {
		return false
	}
	// The digest of an address is easy to reverse, and cannot be compared with a network.
	isAddress := n.key == remoteAddressKey || n.key == maskedAddressKey
	isHashedElsewhere := d.known[explicitSetting{domain: domain, hashedKey: n.key}]
	return isHashedElsewhere || d.HashAll && n.open() && !isAddress || credentialName.MatchString(n.key)
}

// counterpart returns the descriptor with the same keys and values as n, which is of another set, or nil.
func (s *Set) counterpart(domain string, n *node) *node {
	if !s.HasDomain(domain) {
		return nil
	}
	same := s.domains[domain]
	for _, step := range n.path() {
		same = same.exact[Entry{step.key, step.value}]
		if same == nil {
			return nil
		}
	}
	return same
}

// isNamedCredential reports whether the descriptor's key is named like a credential, or is hashed below root.
func (n *node) isNamedCredential(root *node) bool {
	return n.keepsValues() && (root.hides[n.key] || credentialName.MatchString(n.key))
}

// isClearCredential reports whether the descriptor is in plain text only because the cluster has counted it so.
func (n *node) isClearCredential(root *node) bool {
	return n.isClear() && !n.hashWritten && n.isNamedCredential(root)
}

// ClearCredentials returns a line for each key that is not hashed only because the cluster had counted it before.
func (s *Set) ClearCredentials() (lines []string) {
	for _, domain := range s.Domains() {
		root := s.domains[domain]
		seen := map[string]bool{}
		root.walk(func(n *node) {
			if !seen[n.key] && n.isClearCredential(root) {
				seen[n.key] = true
				lines = append(lines, fmt.Sprintf("%s:%d: %s in the domain %s", n.file, n.line, quoted(n.key), quoted(domain)))
			}
		})
	}
	return lines
}

// showsSecret reports whether the descriptor's `value` is one value of a key that its domain hashes.
func (n *node) showsSecret(root *node) bool {
	isPublic := n.hashWritten && !n.hash || isFlag(n.value) || n.digest != ""
	return root.hides[n.key] && n.keepsValues() && !n.open() && !isPublic
}

// secretAdvice never quotes the descriptor's value, but has its digest.
func (n *node) secretAdvice() string {
	instead := fmt.Sprintf("If it is a secret, write its digest: `{key: %s, value: \"=%s\", hash_value: true, …}`",
		n.key, Digest(n.value))
	if IsTypedDigest("=" + n.value) {
		instead = "If it is the digest of a secret, put `=` before it. " + instead
	}
	return fmt.Sprintf("%s is hashed, but rules are stored in plain text, so this `value` would be readable. %s. "+
		"If it is no secret, set `hash_value: false` here", quoted(n.key), instead)
}

// refuseSecrets refuses the new and changed descriptors that show a secret, except in the dialect envoyproxy, whose
// files must load unchanged. old may be nil.
func refuseSecrets(old, new *Set) error {
	var problems Problems
	var isUnchanged func(id string) bool
	for _, domain := range new.Domains() {
		root := new.domains[domain]
		root.walk(func(n *node) {
			if !n.showsSecret(root) || (flaw{node: n}).isTolerated() || len(problems) == strictyaml.MaxProblems {
				return
			}
			if same := old.counterpart(domain, n); same != nil && same.hash == n.hash {
				if isUnchanged == nil {
					isUnchanged = unchangedRules(old, new)
				}
				if !n.hasRule(func(r *Rule) bool { return !isUnchanged(r.ID) }) {
					return
				}
			}
			message := n.secretAdvice() + toleratedAdvice
			problems = append(problems, Problem{File: n.file, Line: n.line, Message: message})
		})
	}
	if len(problems) > 0 {
		return problems.Sorted()
	}
	return nil
}

// SecretDoubts warns of the secrets that refuseSecrets tolerates. A file can list thousands of them, so the warning is
// given once for a key and file. lint.Doubts includes these warnings.
func (s *Set) SecretDoubts() (all Problems) {
	for _, domain := range s.names {
		root := s.domains[domain]
		warned := map[[2]string]bool{}
		root.walk(func(n *node) {
			if place := [2]string{n.file, n.key}; n.hashWritten && n.showsSecret(root) && !warned[place] {
				warned[place] = true
				all = append(all, Problem{File: n.file, Line: n.line, Message: n.secretAdvice()})
			}
		})
	}
	return all
}
