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

// KeyCases gives each key of a limit one value, like a switch statement: the first case that has the key applies, and
// the last case is the default, whatever its Keys. It is never empty, and is for quorate's own use.
//
// Rules are matched in order too, so cases can follow keys exactly through edits of overlapping and nested rules.
type KeyCases[T comparable] []KeyCase[T]

// KeyCase is one of KeyCases.
type KeyCase[T comparable] struct {
	Keys  KeySet `json:"keys"`
	Value T      `json:"value"`
}

// Of returns the value of a key, given the result of EntriesOf.
func (cs KeyCases[T]) Of(entries string) T {
	for i := range cs.Exceptions() {
		if cs[i].Keys.Has(entries) {
			return cs[i].Value
		}
	}
	return cs.Default()
}

// Default returns the value of the keys that are in no exception.
func (cs KeyCases[T]) Default() T { return cs[len(cs)-1].Value }

// Exceptions returns all cases but the default.
func (cs KeyCases[T]) Exceptions() []KeyCase[T] { return cs[:len(cs)-1] }

// Within restricts the cases to some keys. The last case of the result has all of these.
func (cs KeyCases[T]) Within(keys KeySet) (within KeyCases[T]) {
	for _, c := range cs.Exceptions() {
		both, overlaps := c.Keys.intersect(keys)
		if !overlaps {
			continue
		}
		if c.Keys.covers(keys) {
			return append(within, KeyCase[T]{keys, c.Value})
		}
		within = append(within, KeyCase[T]{both, c.Value})
	}
	return append(within, KeyCase[T]{keys, cs.Default()})
}

// maxNeighbours is with how many others Simplified compares a case, so that it takes linear time.
const maxNeighbours = 256

// Simplified leaves out cases that change the value of no key.
func (cs KeyCases[T]) Simplified() KeyCases[T] {
	if len(cs) == 1 {
		return cs
	}
	var needed KeyCases[T]
	for _, c := range slices.Backward(cs.reachableExceptions()) {
		overrides := func(later KeyCase[T]) bool {
			_, overlaps := later.Keys.intersect(c.Keys)
			return overlaps && later.Value != c.Value
		}
		if c.Value != cs.Default() || len(needed) > maxNeighbours || slices.ContainsFunc(needed, overrides) {
			needed = append(needed, c)
		}
	}
	slices.Reverse(needed)
	return append(needed, cs[len(cs)-1])
}

// reachableExceptions leaves out the exceptions whose keys are all taken by an earlier one.
func (cs KeyCases[T]) reachableExceptions() (reachable []KeyCase[T]) {
	seen := map[KeySet]bool{}
	for _, c := range cs.Exceptions() {
		hides := func(earlier KeyCase[T]) bool { return earlier.Keys.covers(c.Keys) }
		if !seen[c.Keys] && !slices.ContainsFunc(reachable[:min(len(reachable), maxNeighbours)], hides) {
			reachable = append(reachable, c)
		}
		seen[c.Keys] = true
	}
	return reachable
}
