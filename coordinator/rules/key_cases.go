package rules

import "slices"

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
