package rules

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
)

// digestBytes is how many bytes of the SHA-256 a digest has.
const digestBytes = 16

// Digest returns the text that replaces a secret in keys, Redis and logs: the first 128 bits of
// its SHA-256, as 32 hexadecimal digits. (In a shell: printf %s SECRET | sha256sum | cut -c1-32.)
// In practice two secrets never have the same digest. A digest protects only values that cannot
// be guessed: an API key, but not a name or a short number.
func Digest(secret string) string { return string(appendDigest(nil, secret)) }

func appendDigest(dst []byte, secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return hex.AppendEncode(dst, sum[:digestBytes])
}

// isDigest reports whether text has the form of a digest.
func isDigest(text string) bool {
	for i := range len(text) {
		if c := text[i]; (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return len(text) == 2*digestBytes
}

// DigestIn returns the digest in a value as logs and commands show it: =533f…, or a*=533f… with the pattern of
// the descriptor. It returns "" if there is none. Operators can write such a value instead of the secret. In a
// request it is a value like any other, or clients could spend the tokens of others.
func DigestIn(value string) string {
	i := strings.LastIndexByte(value, '=')
	if i < 0 || !isDigest(value[i+1:]) || i > 0 && !strings.Contains(value[:i], "*") {
		return ""
	}
	return value[i+1:]
}

// named replaces the digest in an entry by the value if a descriptor names it, so that Match finds this descriptor.
func (root *node) named(e Entry) Entry {
	if digest := DigestIn(e.Value); digest != "" {
		root.walk(func(n *node) {
			if c := n.digests[Entry{e.Key, digest}]; c != nil {
				e.Value = c.value
			}
		})
	}
	return e
}

func hasDigest(entries []Entry) bool {
	return slices.ContainsFunc(entries, func(e Entry) bool { return DigestIn(e.Value) != "" })
}

// digestsIn returns DigestIn of each value.
func digestsIn(entries []Entry) []string {
	digests := make([]string, len(entries))
	for i, e := range entries {
		digests[i] = DigestIn(e.Value)
	}
	return digests
}

// withDigests returns the encodings for entries of which some values are given as digests.
func withDigests(all []encoding, digests []string) []encoding {
	next := make([]encoding, len(digests))
	copy(next, all)
	for i, digest := range digests {
		next[i].digest = cmp.Or(digest, next[i].digest)
	}
	return next
}

// withDigests returns r for entries of which some values can be digests.
func (r *Rule) withDigests(entries []Entry) *Rule {
	if !hasDigest(entries) {
		return r
	}
	next := *r
	next.encodings = withDigests(r.encodings, digestsIn(entries))
	return &next
}

// indexDigests fills n.digests, which hashedChild uses.
func (n *node) indexDigests() {
	hashing := map[string]bool{}
	for _, c := range n.children {
		if c.hash {
			hashing[c.key] = true
		}
	}
	for _, c := range n.children {
		if c.value == "" || !hashing[c.key] && len(c.value) <= maxValue {
			continue
		}
		if n.digests == nil {
			n.digests = map[Entry]*node{}
		}
		n.digests[Entry{c.key, c.valueDigest()}] = c
	}
}

// hashedChild is countedChild for a part with a digest. A digest cannot be compared with patterns,
// so the part also has the pattern of its descriptor.
func (n *node) hashedChild(p Part) *node {
	c, pattern := n.digests[Entry{p.Key, p.Digest}], ""
	if c == nil {
		c = n.exact[Entry{p.Key, p.Value}]
	}
	if c != nil && c.pieces != nil {
		pattern = c.value
	}
	switch {
	case c == nil, c.share:
		return nil
	case p.Value != pattern: // if the value has its own descriptor, requests are counted only there
		return nil
	case !c.hash && c.value != "" && pattern == "" && len(c.value) <= maxValue: // short, and not hidden
		return nil
	}
	return c
}

// hiddenKeys returns the keys of n and the descriptors below it that have hash_value, or nil.
func (n *node) hiddenKeys() (keys map[string]bool) {
	n.walk(func(c *node) {
		if c.hash {
			if keys == nil {
				keys = map[string]bool{}
			}
			keys[c.key] = true
		}
	})
	return keys
}
