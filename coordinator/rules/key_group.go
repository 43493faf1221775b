package rules

import "strings"

// KeyGroup is a glob over the results of EntriesOf, like "api|tenant=acme|user*". A wildcard never crosses a "|".
// Agents persist groups, so the format must not change.
type KeyGroup string

// Has reports whether the group contains a key, given the result of EntriesOf. It does not allocate.
func (g KeyGroup) Has(entries string) bool {
	if !strings.HasPrefix(entries, g.prefix()) {
		return false
	}
	more := true
	for pattern := range strings.SplitSeq(string(g), "|") {
		var part string
		part, entries, more = strings.Cut(entries, "|")
		if !partMatches(pattern, part) {
			return false
		}
	}
	return !more
}

// Within approximates the intersection of g and outer; the result may include additional keys of g. It equals outer if
// g contains outer. ok is false if the groups are disjoint.
func (g KeyGroup) Within(outer KeyGroup) (both KeyGroup, ok bool) {
	if a, b := g.prefix(), outer.prefix(); !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a) {
		return "", false
	}
	parts := strings.Split(string(g), "|")
	outerParts := strings.Split(string(outer), "|")
	if len(parts) != len(outerParts) {
		return "", false
	}
	for i, other := range outerParts {
		switch {
		case partMatches(parts[i], other):
			parts[i] = other
		case !partMatches(other, parts[i]) && !newKeyPattern(parts[i]).overlaps(newKeyPattern(other)):
			return "", false
		}
	}
	return KeyGroup(strings.Join(parts, "|")), true
}

// prefix returns the literal prefix shared by all keys in the group.
func (g KeyGroup) prefix() string {
	prefix, _, _ := strings.Cut(string(g), "*")
	return prefix
}

// partMatches reports whether one part of a key matches that part of a group.
func partMatches(pattern, part string) bool {
	if !strings.Contains(pattern, "*") {
		return pattern == part
	}
	pieces := make([]string, 0, 8)
	for piece := range strings.SplitSeq(pattern, "*") {
		pieces = append(pieces, piece)
	}
	return fits(pieces, part)
}
