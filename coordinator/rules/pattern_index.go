package rules

import (
	"iter"
	"slices"
)

// maxUnindexedPatterns is the largest number of patterns per key that is scanned linearly instead of indexed.
const maxUnindexedPatterns = 8

// patternIndex is an inverted index that finds the first pattern matching a value. Each pattern is indexed by its
// rarest literal, and a lookup tries only the patterns whose literal occurs in the value.
type patternIndex struct {
	patterns []*node           // in document order
	commands map[literal][]int // indexes into patterns, ascending
	lengths  [3][]int          // lengths of the indexed literals, by position, ascending
}

// literal is the text between a pattern's wildcards, with its position.
type literal struct {
	at   position
	text string
}

type position uint8

const (
	atStart position = iota
	atEnd
	inside
)

// literals returns the pattern's non-empty literals.
func (n *node) literals() (all []literal) {
	for i, text := range n.pieces {
		l := literal{inside, text}
		switch i {
		case 0:
			l.at = atStart
		case len(n.pieces) - 1:
			l.at = atEnd
		}
		if text != "" {
			all = append(all, l)
		}
	}
	return all
}

func newPatternIndex(patterns []*node) *patternIndex {
	uses := map[literal]int{}
	for _, p := range patterns {
		for _, l := range p.literals() {
			uses[l]++
		}
	}
	x := &patternIndex{patterns: patterns, commands: map[literal][]int{}}
	for i, p := range patterns {
		var rarest literal // the empty prefix matches every value
		for _, l := range p.literals() {
			if rarest.text == "" || uses[l] < uses[rarest] {
				rarest = l
			}
		}
		x.commands[rarest] = append(x.commands[rarest], i)
		x.lengths[rarest.at] = append(x.lengths[rarest.at], len(rarest.text))
	}
	for at, lengths := range x.lengths {
		slices.Sort(lengths)
		x.lengths[at] = slices.Clone(slices.Compact(lengths))
	}
	return x
}

// pairs returns the worst-case number of comparisons needed to look up one value per pattern.
func (x *patternIndex) pairs() (sum int) {
	for _, candidates := range x.commands {
		sum += len(candidates) * len(candidates)
	}
	return sum
}

// substrings yields every substring of value that could be an index key.
func (x *patternIndex) substrings(value string) iter.Seq[literal] {
	return func(yield func(literal) bool) {
		for at, lengths := range x.lengths {
			for _, n := range lengths {
				from := 0
				to := len(value) - n
				switch position(at) {
				case atStart:
					to = min(to, 0)
				case atEnd:
					from = max(to, 0)
				case inside:
				}
				for i := from; i <= to; i++ {
					if !yield(literal{position(at), value[i : i+n]}) {
						return
					}
				}
			}
		}
	}
}

// first returns the first matching pattern, or nil. Values are client-controlled and a long one has many substrings, so
// it falls back to a linear scan once the index has cost as much as one.
func (x *patternIndex) first(value string) *node {
	best := len(x.patterns)
	steps := 0
	for part := range x.substrings(value) {
		candidates := x.commands[part]
		steps += 1 + len(candidates)
		if steps > 2*len(x.patterns) {
			return firstMatch(x.patterns, value)
		}
		for _, i := range candidates {
			if i < best && fits(x.patterns[i].pieces, value) {
				best = i
			}
		}
	}
	if best == len(x.patterns) {
		return nil
	}
	return x.patterns[best]
}

func firstMatch(patterns []*node, value string) *node {
	for _, c := range patterns {
		if fits(c.pieces, value) {
			return c
		}
	}
	return nil
}

// pattern returns the first child in document order whose pattern matches an entry, or nil.
func (n *node) pattern(e Entry) *node {
	patterns := n.wild[e.Key]
	if len(patterns) <= maxUnindexedPatterns {
		return firstMatch(patterns, e.Value)
	}
	return n.indexes[e.Key].first(e.Value)
}

// indexPatterns fills n.indexes, and returns the sum of their pairs.
func (n *node) indexPatterns() (pairs int) {
	for key, patterns := range n.wild {
		if len(patterns) <= maxUnindexedPatterns {
			continue
		}
		if n.indexes == nil {
			n.indexes = map[string]*patternIndex{}
		}
		n.indexes[key] = newPatternIndex(patterns)
		pairs += n.indexes[key].pairs()
	}
	return pairs
}
