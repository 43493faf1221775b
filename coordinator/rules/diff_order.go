package rules

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// maxCompared bounds how many pairs of swapped patterns one Diff compares, and maxSwaps how many of them it lists. Both
	// grow with the square of the patterns.
	maxCompared = 5_000_000
	maxSwaps    = 1000
)

// reordered returns the patterns that are now found before another one that overlaps, and were
// found after it.
func reordered(old, new *Set) []Change {
	if old == nil || new == nil {
		return nil
	}
	var s swaps
	for _, domain := range new.names {
		s.below(domain, old.domains[domain], new.domains[domain])
	}
	return s.changes
}

// swaps collects the changes of reordered.
type swaps struct {
	changes  []Change
	compared int
}

// below compares the children of a node and of its older twin, which may be nil.
func (s *swaps) below(domain string, old, new *node) {
	if old == nil {
		return
	}
	for _, c := range new.children {
		if patterns := new.wild[c.key]; len(patterns) > 0 && patterns[0] == c {
			s.among(domain, old.wild[c.key], patterns)
		}
		s.below(domain, old.exact[Entry{c.key, c.value}], c)
	}
}

// among compares two orders of the patterns of one key.
func (s *swaps) among(domain string, old, new []*node) {
	places := make(map[string]int, len(old))
	for i, n := range old {
		places[n.value] = i
	}
	var later []int // the old places of the patterns after first, descending
	for _, first := range slices.Backward(new) {
		was, existed := places[first.value]
		if !existed {
			continue
		}
		i, _ := slices.BinarySearchFunc(later, was, func(a, b int) int { return b - a })
		for _, place := range later[i:] {
			if s.compared++; s.compared > maxCompared || len(s.changes) >= maxSwaps {
				s.changes = append(s.changes, Change{RuleID: first.id(domain), Kind: Changed,
					Detail: fmt.Sprintf("has moved, but too many patterns of %s were reordered to compare them "+
						"all: where two overlap, a different one may now match first", quoted(first.key))})
				return
			}
			if second := old[place]; overlap(first.pieces, second.pieces) {
				s.changes = append(s.changes, Change{RuleID: first.id(domain), Kind: Changed,
					Detail: "is now matched before " + first.parent.exact[Entry{second.key, second.value}].id(domain)})
			}
		}
		later = slices.Insert(later, i, was)
	}
}

// overlap reports whether a value can match two patterns, which are given as their pieces. Only then is their order
// important. Their starts and their ends must agree: between these, a star of each takes all that the other one needs.
func overlap(a, b []string) bool {
	endA, endB := a[len(a)-1], b[len(b)-1]
	return (strings.HasPrefix(a[0], b[0]) || strings.HasPrefix(b[0], a[0])) && (strings.HasSuffix(endA, endB) || strings.HasSuffix(endB, endA))
}
