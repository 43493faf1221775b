package rules

import (
	"slices"
	"strings"
)

// KeySet is the intersection of one or more KeyGroups, separated by spaces, like "api|tenant=a* api|tenant=*-trial".
// It is for quorate's own use. Agents and coordinators persist sets, so the format must not change.
type KeySet string

// Has reports whether the set contains a key, given the result of EntriesOf.
func (s KeySet) Has(entries string) bool {
	for group := range strings.SplitSeq(string(s), " ") {
		if !KeyGroup(group).Has(entries) || splitsEscape(group, entries) {
			return false
		}
	}
	return true
}

// splitsEscape reports whether a group matches a key only because of its encoding, as "*0" matches the "%20" of a
// space. Rules match the decoded value.
func splitsEscape(group, entries string) bool {
	if !strings.Contains(entries, "%") {
		return false
	}
	parts := strings.Split(entries, "|")
	for i, pattern := range strings.Split(group, "|") {
		pieces := strings.Split(pattern, "*")
		for j := range pieces {
			pieces[j] = unescapeLabel(pieces[j])
		}
		if len(pieces) > 1 && i < len(parts) && !fits(pieces, unescapeLabel(parts[i])) {
			return true
		}
	}
	return false
}

// prefix returns a literal prefix of all keys in the set.
func (s KeySet) prefix() string {
	first, _, _ := strings.Cut(string(s), " ")
	return KeyGroup(first).prefix()
}

// covers reports whether s contains all keys of other. False negatives are possible.
func (s KeySet) covers(other KeySet) bool {
	for group := range strings.SplitSeq(string(s), " ") {
		covered := false
		for inner := range strings.SplitSeq(string(other), " ") {
			covered = covered || KeyGroup(group).Has(inner)
		}
		if !covered {
			return false
		}
	}
	return true
}

// intersect returns the keys that are in both sets. ok is false if there certainly are none.
func (s KeySet) intersect(other KeySet) (both KeySet, ok bool) {
	if a, b := s.prefix(), other.prefix(); !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a) {
		return "", false
	}
	groups := strings.Split(string(s+" "+other), " ")
	for i := range groups {
		for _, outer := range groups {
			narrowed, overlaps := KeyGroup(groups[i]).Within(KeyGroup(outer))
			if !overlaps {
				return "", false
			}
			groups[i] = string(narrowed)
		}
	}
	slices.Sort(groups)
	return KeySet(strings.Join(slices.Compact(groups), " ")), true
}
