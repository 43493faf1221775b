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

// A block names a domain and some entries, and no rule. So it survives every edit of the rules, and one block of a customer
// is enough for all descriptors that have them. The rules only say which values its key must hide,
// and which ignore case.

const (
	maxBlockEntries = 4
	maxBlockKey     = 1024 // bytes
)

// ErrBlock means that some entries cannot be blocked. The text says why.
var ErrBlock = errors.New("cannot be blocked")

// CheckBlock returns an ErrBlock unless a block can have these entries.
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

// BlockKeys returns the keys that block entries which somebody has typed: with the values as they are, and as a source
// gives them if the first key would not match those. Values can be digests: see DigestIn. The error is ErrBlock.
func (s *Set) BlockKeys(domain string, entries []Entry) ([]quota.Key, error) {
	if !s.HasDomain(domain) {
		names := s.Domains()
		return nil, fmt.Errorf("%w: no document defines the domain %s%s%s", ErrBlock, quoted(domain), listed("; loaded", names), didYouMean(domain, names))
	}
	entries = withUnmapped(s.Folded(domain, entries))
	if err := CheckBlock(entries); err != nil {
		return nil, err
	}
	keys := blockKeys(domain, entries, func(i int) bool { return s.domains[domain].hides[entries[i].Key] })
	if i := slices.IndexFunc(keys, func(k quota.Key) bool { return len(k) > maxBlockKey }); i >= 0 {
		return nil, fmt.Errorf("%w: it is %d bytes long, but the maximum is %d; use fewer entries", ErrBlock, len(keys[i]),
			maxBlockKey)
	}
	return keys, nil
}

// UnblockKeys returns all that BlockKeys may have returned, whichever values the rules hid then, and the keys that
// a ban of these entries can have. The error is ErrBlock.
func UnblockKeys(domain string, entries []Entry) (keys []quota.Key, err error) {
	if err := CheckBlock(entries); err != nil {
		return nil, err
	}
	// Release 0.4.0 and older have stored mapped networks as they were typed.
	for _, spelled := range slices.CompactFunc([][]Entry{withUnmapped(entries), entries}, slices.Equal) {
		for hidden := range 1 << len(spelled) {
			keys = append(keys, blockKeys(domain, spelled, func(i int) bool { return hidden>>i&1 == 1 })...)
		}
	}
	return append(keys, typedBanKeys(domain, entries)...), nil
}

func blockKeys(domain string, entries []Entry, hidden func(i int) bool) (keys []quota.Key) {
	var readings [2][]Part
	for i, e := range entries {
		typed, sourced := blockParts(e, hidden(i))
		readings[0], readings[1] = append(readings[0], typed), append(readings[1], sourced)
	}
	for _, parts := range readings {
		slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Key, b.Key) })
		keys = append(keys, Identity{Domain: domain, Parts: parts}.Key())
	}
	return slices.Compact(keys)
}

// blockParts returns the part for an entry as it is typed, and as a source gives it. An address that is not hidden needs no
// second one, because Blocks compares networks. A network is nobody's secret.
func blockParts(e Entry, hidden bool) (typed, sourced Part) {
	part := func(value string) Part {
		if hidden || len(value) > maxValue {
			return Part{Key: e.Key, Digest: Digest(value)}
		}
		return Part{Key: e.Key, Value: value}
	}
	if digest := DigestIn(e.Value); digest != "" {
		typed = Part{Key: e.Key, Digest: digest}
		return typed, typed
	}
	form := normal.Guess(e.Key, e.Value)
	if form == normal.Address {
		e.Value = form.Of(e.Value, 128)
		if !hidden || strings.Contains(e.Value, "/") {
			typed = Part{Key: e.Key, Value: e.Value}
			return typed, typed
		}
	}
	return part(e.Value), part(cmp.Or(form.Of(e.Value, normal.IPv6Bits), e.Value))
}

// BlockedBy returns the domain and the entries in the key of a block. A hidden value is as DigestIn reads it. The error is ErrKey.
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
	return domain, parts, ok && len(parts) > 0 && EntriesOf(k) == string(k) && !slices.ContainsFunc(parts, func(p Part) bool { return p.Pattern })
}
