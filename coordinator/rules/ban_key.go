package rules

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A ban is a block whose key ends with banSuffix, like api|remote_address=203.0.113.9#ban, so it never overwrites an
// operator's block. Its values are client-controlled and therefore match literally: 0.0.0.0/0 is not treated as a
// network.

const (
	banSuffix = "#ban"
	// maxPlainBanKey is the key length above which all values are hashed, to bound memory use on the leader.
	maxPlainBanKey = 256
)

// IsBan reports whether a block key belongs to a ban.
func IsBan(k quota.Key) bool { return strings.HasSuffix(string(k), banSuffix) }

// BanKey returns the key that bans a descriptor, given the request's raw entries. ok is false if they cannot be
// blocked, for example because a value is empty.
func (s *Set) BanKey(domain string, entries []Entry) (k quota.Key, ok bool) {
	entries = s.Folded(domain, entries)
	if !s.HasDomain(domain) || CheckBlock(entries) != nil {
		return "", false
	}
	parts := make([]Part, len(entries))
	for i, e := range entries {
		parts[i] = Part{Key: e.Key, Value: e.Value}
		if s.domains[domain].hides[e.Key] || !isCopyable(e.Value) {
			parts[i] = hashedPart(e)
		}
	}
	k = banKey(domain, parts)
	if len(k) > maxPlainBanKey {
		for i, e := range entries {
			parts[i] = hashedPart(e)
		}
		k = banKey(domain, parts)
	}
	return k, len(k) <= maxBlockKey
}

// CanBan reports whether k is a ban key with this rule's domain and descriptor keys.
func (r *Rule) CanBan(k quota.Key) bool {
	if !IsBan(k) || len(k) > maxBlockKey {
		return false
	}
	domain, parts, ok := decodeBlock(k, nil)
	path := r.node.path()
	isMissing := func(n *node) bool {
		return !slices.ContainsFunc(parts, func(p Part) bool { return p.Key == n.key })
	}
	return ok && domain == r.Domain && len(parts) == len(path) && !slices.ContainsFunc(path, isMissing)
}

// isCopyable reports whether a value survives being copied from a listing into a command.
func isCopyable(value string) bool {
	unprintable := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
	if len(value) > maxValue || strings.ContainsFunc(value, unprintable) {
		return false
	}
	return DigestIn(value) == "" && value == strings.TrimSpace(value)
}

func hashedPart(e Entry) Part { return Part{Key: e.Key, Digest: Digest(e.Value)} }

// banKey sorts parts, and returns their key.
func banKey(domain string, parts []Part) quota.Key {
	slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Key, b.Key) })
	return Identity{Domain: domain, Parts: parts}.Key() + banSuffix
}

// candidateBanKeys returns every ban key that an operator's entries could refer to.
func candidateBanKeys(domain string, entries []Entry) (keys []quota.Key) {
	candidates := [][]Part{nil}
	for _, e := range entries {
		var extended [][]Part
		for _, part := range candidateBanParts(e) {
			for _, prefix := range candidates {
				extended = append(extended, append(slices.Clone(prefix), part))
			}
		}
		candidates = extended
	}
	for _, parts := range candidates {
		keys = append(keys, banKey(domain, parts))
	}
	return keys
}

// candidateBanParts returns the variants of an entry: as typed, normalized, and as Envoy sends it, each both plain and
// hashed.
func candidateBanParts(e Entry) (parts []Part) {
	if digest := DigestIn(e.Value); digest != "" {
		return []Part{{Key: e.Key, Digest: digest}, hashedPart(e)}
	}
	form := normal.Guess(e.Key, e.Value)
	values := []string{
		e.Value, form.Of(e.Value, 128), form.Of(e.Value, normal.IPv6Bits), withPrefixLength(e).Value, withoutRange(e.Value),
	}
	slices.Sort(values)
	for _, value := range slices.Compact(values) {
		parts = append(parts, Part{Key: e.Key, Value: value}, hashedPart(Entry{e.Key, value}))
	}
	return parts
}

// withoutRange strips the range from a value like 10.9.1.1@10.9.0.0/16. Other values are returned unchanged.
func withoutRange(value string) string {
	client, network, _ := strings.Cut(value, rangeSeparator)
	_, isClient := normal.ParseNetwork(client)
	_, isRange := normal.ParseNetwork(network)
	if isClient && isRange {
		return client
	}
	return value
}
