package rules

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// maxCompared caps the pairs of swapped patterns that one Diff compares, and maxSwaps those that it lists. Both
	// counts are quadratic in the number of patterns.
	maxCompared = 5_000_000
	maxSwaps    = 1000
)

// reordered reports the patterns that have moved ahead of an overlapping pattern.
func reordered(old, new *Set) []Change {
	if old == nil || new == nil {
		return nil
	}
	var s swapFinder
	for _, domain := range new.names {
		s.compareChildren(domain, old.domains[domain], new.domains[domain])
	}
	return s.changes
}

// swapFinder accumulates the results of reordered.
type swapFinder struct {
	changes  []Change
	compared int
}

// compareChildren recursively compares the children of two versions of a node. old may be nil.
func (s *swapFinder) compareChildren(domain string, old, new *node) {
	if old == nil {
		return
	}
	for _, c := range new.children {
		if patterns := new.wild[c.key]; len(patterns) > 0 && patterns[0] == c {
			s.comparePatterns(domain, old.wild[c.key], patterns)
		}
		s.compareChildren(domain, old.exact[Entry{c.key, c.value}], c)
	}
}

// comparePatterns compares the old and new order of one key's patterns.
func (s *swapFinder) comparePatterns(domain string, old, new []*node) {
	oldIndexes := make(map[string]int, len(old))
	for i, n := range old {
		oldIndexes[n.value] = i
	}
	var later []int // old indexes of the patterns after first, descending
	for _, first := range slices.Backward(new) {
		oldIndex, existed := oldIndexes[first.value]
		if !existed {
			continue
		}
		i, _ := slices.BinarySearchFunc(later, oldIndex, func(a, b int) int { return b - a })
		for _, index := range later[i:] {
			s.compared++
			if s.compared > maxCompared || len(s.changes) >= maxSwaps {
				s.changes = append(s.changes, Change{RuleID: first.id(domain), Kind: Changed,
					Detail: fmt.Sprintf("has moved, but too many patterns of %s were reordered to compare them "+
						"all: where two overlap, a different one may now match first", quoted(first.key))})
				return
			}
			if second := old[index]; overlap(first.pieces, second.pieces) {
				s.changes = append(s.changes, Change{RuleID: first.id(domain), Kind: Changed,
					Detail: "is now matched before " + first.parent.exact[Entry{second.key, second.value}].id(domain)})
			}
		}
		later = slices.Insert(later, i, oldIndex)
	}
}

// overlap reports whether some value matches both patterns, each given as the literals between its wildcards. Only the
// prefixes and suffixes must be compatible, because a wildcard can absorb the other pattern's middle.
func overlap(a, b []string) bool {
	endA := a[len(a)-1]
	endB := b[len(b)-1]
	return (strings.HasPrefix(a[0], b[0]) || strings.HasPrefix(b[0], a[0])) && (strings.HasSuffix(endA, endB) || strings.HasSuffix(endB, endA))
}
