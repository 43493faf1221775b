package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Rules are stored in plain text, so a descriptor names one value of a hashed key by its digest: `value: "=533f…"`.
// Resolve rewrites the secret to that text, so that everything downstream sees a literal match. A digest is no secret,
// because logs and commands show it. So a request that sends the text itself must not match:
//
//	request             counted as            matches
//	api_key=sk-7f3a     api_key==533f…        the descriptor with the digest
//	api_key==533f…      api_key===533f…       any other, like every unknown key

// digestValue makes the descriptor match by digest, if its key is hashed and its `value` is marked as one.
func (b *builder) digestValue(n *node, value field) {
	short := ShortDigest(n.value)
	if !n.hash || DigestIn(short) == "" || short[0] != '=' {
		return
	}
	b.since(quota.CommandsVersion, value)
	n.value = short
	n.digest = DigestIn(short)
	n.parent.hasDigestValues = true
	if b.set.digestValues == nil {
		b.set.digestValues = map[Entry]bool{}
	}
	b.set.digestValues[Entry{n.key, n.value}] = true
}

// refuseDigestTwins reports the children of n that have a secret as their value, if another has its digest.
func (b *builder) refuseDigestTwins(n *node) {
	if !n.hasDigestValues {
		return
	}
	for _, c := range n.children {
		if twin := n.exact[Entry{c.key, "=" + Digest(c.value)}]; twin != nil && twin.digest != "" {
			message := "the digest of this `value` is already " + b.place(twin) + "; remove this descriptor"
			b.Problems = append(b.Problems, Problem{File: c.file, Line: c.line, Message: message})
		}
	}
}

// valueDigest returns the digest of the one value that the descriptor matches.
func (n *node) valueDigest() string { return n.encoding().digestOf(n.value) }

// digestOf returns the digest of a resolved value.
func (c encoding) digestOf(value string) string {
	if c.digest != "" {
		return c.digest
	}
	return Digest(value)
}

// childByDigest returns the child whose `value` is the digest of an entry's value, or nil. It allocates nothing.
func (n *node) childByDigest(e Entry) *node {
	if !n.hasDigestValues || e.Value == "" {
		return nil
	}
	var digest [2 * digestBytes]byte
	if c := n.digests[Entry{e.Key, string(appendDigest(digest[:0], e.Value))}]; c != nil && c.digest != "" {
		return c
	}
	return nil
}

// withoutDigestValues escapes the entries of a request that repeat the digest in a descriptor's `value`.
func (s *Set) withoutDigestValues(entries []Entry) []Entry {
	isDigestValue := func(e Entry) bool { return s.digestValues[e] }
	if s == nil || s.digestValues == nil || !slices.ContainsFunc(entries, isDigestValue) {
		return entries
	}
	escaped := slices.Clone(entries)
	for i, e := range entries {
		if isDigestValue(e) {
			escaped[i].Value = "=" + e.Value
		}
	}
	return escaped
}
