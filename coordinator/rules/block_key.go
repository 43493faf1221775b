package rules

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A block identifies a domain and a set of entries rather than a rule. It therefore survives rule changes, and a single
// block covers every descriptor that contains the customer. The rules only determine which values are hashed in its key
// and which are case-insensitive.

const (
	maxBlockEntries = 4
	maxBlockKey     = 1024 // bytes
)

// ErrBlock is returned, wrapped with the reason, for entries that cannot be blocked.
var ErrBlock = errors.New("cannot be blocked")

// CheckBlock returns an ErrBlock if the entries do not form a valid block.
func CheckBlock(entries []Entry) error {
	if len(entries) == 0 || len(entries) > maxBlockEntries {
		return fmt.Errorf("%w: it has %d entries; specify 1 to %d, like customer=ann", ErrBlock, len(entries),
			maxBlockEntries)
	}
	for i, e := range entries {
		switch {
		case e.Key == "":
			return fmt.Errorf("%w: entry %d has no key; use an entry like customer=ann", ErrBlock, i+1)
		case e.Value == "":
			return fmt.Errorf("%w: %s has no value; use an entry like customer=ann. To deny all values, "+
				"use a rule with a limit of 0", ErrBlock, quoted(e.Key))
		case slices.ContainsFunc(entries[:i], func(before Entry) bool { return before.Key == e.Key }):
			return fmt.Errorf("%w: it has %s twice, and would deny only requests with both values; block them separately",
				ErrBlock, quoted(e.Key))
		}
	}
	return nil
}

// BlockKeys returns the block keys for an operator's entries: one with the literal values, and one with the normalized
// values if the first would not match those. Values may be digests (see DigestIn). Errors wrap ErrBlock.
func (s *Set) BlockKeys(domain string, entries []Entry) ([]quota.Key, error) {
	if !s.HasDomain(domain) {
		return nil, fmt.Errorf("%w: %s", ErrBlock, s.NoSuchDomain(domain))
	}
	entries = withUnmapped(s.Folded(domain, entries))
	if err := CheckBlock(entries); err != nil {
		return nil, err
	}
	isHashed := func(i int) bool { return s.domains[domain].hides[entries[i].Key] }
	keys := blockKeys(domain, entries, partlyBlocked, isHashed)
	if i := slices.IndexFunc(keys, func(k quota.Key) bool { return len(k) > maxBlockKey }); i >= 0 {
		return nil, fmt.Errorf("%w: it is %d bytes long, but the maximum is %d; use fewer entries", ErrBlock, len(keys[i]),
			maxBlockKey)
	}
	return keys, nil
}

// UnblockKeys returns every key that BlockKeys could have returned under any hash_value settings, plus the possible ban
// keys for the entries. Errors wrap ErrBlock.
func UnblockKeys(domain string, entries []Entry) (keys []quota.Key, err error) {
	if err := CheckBlock(entries); err != nil {
		return nil, err
	}
	// Releases up to 0.4.0 stored IPv4-mapped networks as typed.
	for _, variant := range slices.CompactFunc([][]Entry{withUnmapped(entries), entries}, slices.Equal) {
		for hashed := range 1 << len(variant) {
			isHashed := func(i int) bool { return hashed>>i&1 == 1 }
			keys = append(keys, blockKeys(domain, variant, partlyBlocked, isHashed)...)
			for _, k := range blockKeys(domain, variant, "", isHashed) {
				if !slices.Contains(keys, k) {
					keys = append(keys, k)
				}
			}
		}
	}
	keys = append(keys, candidateBanKeys(domain, entries)...)
	if slices.ContainsFunc(entries, hasPathWithCapitals) { // a ban has the spelling of its counter
		keys = append(keys, candidateBanKeys(domain, withLowerCasePaths(entries))...)
	}
	return keys, nil
}

// partlyBlocked marks the /64 of a blocked IPv6 address before it is hashed. That digest denies only requests which
// lack the address itself, whereas the digest of the plain /64 denies all neighbours.
const partlyBlocked = " in part"

// blockKeys returns the distinct keys of entries in each form of blockParts. mark is appended to a hashed /64.
func blockKeys(domain string, entries []Entry, mark string, hashed func(i int) bool) (keys []quota.Key) {
	var variants [3][]Part
	for i, e := range entries {
		for form, part := range blockParts(e, hashed(i), mark) {
			variants[form] = append(variants[form], part)
		}
	}
	for _, parts := range variants {
		slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Key, b.Key) })
		keys = append(keys, Identity{Domain: domain, Parts: parts}.Key())
	}
	return slices.Compact(keys)
}

// blockParts returns the key parts for an entry: literal, normalized, and normalized with the network of a hashed IPv6
// address. They are equal for an unhashed IP address, because Blocks compares those as networks. Networks are not
// secret and are never hashed.
func blockParts(e Entry, hashed bool, mark string) [3]Part {
	part := func(value string) Part {
		if hashed || len(value) > maxValue {
			return Part{Key: e.Key, Digest: Digest(value)}
		}
		return Part{Key: e.Key, Value: value}
	}
	if digest := DigestIn(e.Value); digest != "" {
		raw := Part{Key: e.Key, Digest: digest}
		return [3]Part{raw, raw, raw}
	}
	form := normal.Guess(e.Key, e.Value)
	if form != normal.Address {
		normalized := part(cmp.Or(form.Of(e.Value, 0), e.Value))
		return [3]Part{part(e.Value), normalized, normalized}
	}
	address := form.Of(e.Value, 128)
	if !hashed || strings.Contains(address, "/") {
		raw := Part{Key: e.Key, Value: address}
		return [3]Part{raw, raw, raw}
	}
	network := form.Of(address, normal.IPv6Bits)
	if network != address {
		network += mark
	}
	return [3]Part{part(address), part(address), part(network)}
}

// BlockedBy decodes a block key into its domain and entries. Hashed values use the format that DigestIn parses. Errors
// wrap ErrKey.
func BlockedBy(k quota.Key) (domain string, entries []Entry, err error) {
	var buf [maxBlockEntries]Part
	domain, parts, ok := decodeBlock(k, buf[:0])
	if !ok {
		return "", nil, fmt.Errorf("decode block %.80q: %w", string(k), ErrKey)
	}
	for _, p := range parts {
		if p.Digest != "" {
			p.Value = "=" + p.Digest
		}
		entries = append(entries, Entry{p.Key, p.Value})
	}
	return domain, entries, nil
}

func decodeBlock(k quota.Key, dst []Part) (domain string, parts []Part, ok bool) {
	k = quota.Key(strings.TrimSuffix(string(k), banSuffix))
	domain, parts, _, _, ok = decodeKey(string(k), dst)
	if !ok || len(parts) == 0 || EntriesOf(k) != string(k) {
		return domain, parts, false
	}
	hasPattern := slices.ContainsFunc(parts, func(p Part) bool { return p.Pattern })
	return domain, parts, !hasPattern
}
