package rules

import "strings"

// KeyGroup is a pattern for the results of EntriesOf, like "api|tenant=acme|user*". A star matches any text within its
// part. Agents store groups, so the form must stay.
type KeyGroup string

// Has reports whether a key is in the group. entries are those of EntriesOf. It allocates nothing.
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

// Within returns a group with all keys that are in both g and outer, and perhaps with further keys of g. It is outer
// itself if g has all of those. ok is false if no key is in both.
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

// prefix returns the text with which all keys of the group begin.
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
