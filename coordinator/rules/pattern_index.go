package rules

import (
	"iter"
	"slices"
)

// fewPatterns is up to how many patterns of a key are tried one by one.
const fewPatterns = 8

// patternIndex finds the first pattern of a key that fits a value, without trying all. Each pattern is filed under the one
// of its literal parts that the fewest others have. Only those are tried whose part the value has.
type patternIndex struct {
	patterns []*node           // in document order
	filed    map[literal][]int // places in patterns, ascending
	lengths  [3][]int          // of the texts in filed, by position, ascending
}

// literal is a part of a pattern between its stars, with its position.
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

// literals returns the parts of a pattern that are not empty.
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
	x := &patternIndex{patterns: patterns, filed: map[literal][]int{}}
	for i, p := range patterns {
		var rarest literal // every value starts with the empty text
		for _, l := range p.literals() {
			if rarest.text == "" || uses[l] < uses[rarest] {
				rarest = l
			}
		}
		x.filed[rarest] = append(x.filed[rarest], i)
		x.lengths[rarest.at] = append(x.lengths[rarest.at], len(rarest.text))
	}
	for at, lengths := range x.lengths {
		slices.Sort(lengths)
		x.lengths[at] = slices.Clone(slices.Compact(lengths))
	}
	return x
}

// pairs returns how many patterns are tried if a value of each is looked up, at worst.
func (x *patternIndex) pairs() (sum int) {
	for _, places := range x.filed {
		sum += len(places) * len(places)
	}
	return sum
}

// parts yields every part of a value under which a pattern can be filed.
func (x *patternIndex) parts(value string) iter.Seq[literal] {
	return func(yield func(literal) bool) {
		for at, lengths := range x.lengths {
			for _, n := range lengths {
				from, to := 0, len(value)-n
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

// first returns the first pattern that fits, or nil. Clients choose values, and a long one has many parts. So it gives up
// the index when that has cost as much as trying all patterns.
func (x *patternIndex) first(value string) *node {
	best, steps := len(x.patterns), 0
	for part := range x.parts(value) {
		places := x.filed[part]
		if steps += 1 + len(places); steps > 2*len(x.patterns) {
			return firstFit(x.patterns, value)
		}
		for _, i := range places {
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

func firstFit(patterns []*node, value string) *node {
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
	if len(patterns) <= fewPatterns {
		return firstFit(patterns, e.Value)
	}
	return n.indexes[e.Key].first(e.Value)
}

// indexPatterns fills n.indexes, and returns the sum of their pairs.
func (n *node) indexPatterns() (pairs int) {
	for key, patterns := range n.wild {
		if len(patterns) <= fewPatterns {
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
