package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// changeIndex has the changes of one limit. A general rule gets one for each override that is removed. So that a key
// need not be compared with all of them, they are hashed by the literal ends of their patterns (tuple space search).
type changeIndex struct {
	ofAll   []*change                             // those of all keys, oldest first
	byEnds  map[string]map[rules.KeySet][]*change // the others, oldest first
	shapes  []shape                               // has those of all patterns
	longest *change                               // the change of the last edit that lasts longest
}

// shape says, for each part of a pattern, how many bytes precede its first wildcard and follow its last.
type shape []literalEnds

type literalEnds struct{ prefix, suffix int }

// shapeOf returns the shape of a set's first pattern, and the ends that all its keys have.
func shapeOf(keys rules.KeySet) (s shape, ends string) {
	pattern, _, _ := strings.Cut(string(keys), " ")
	for part := range strings.SplitSeq(pattern, "|") {
		prefix, rest, _ := strings.Cut(part, "*")
		suffix := rest[strings.LastIndexByte(rest, '*')+1:]
		s = append(s, literalEnds{len(prefix), len(suffix)})
	}
	return s, string(s.appendEnds(nil, pattern))
}

// appendEnds appends the bytes of a key that are literal in patterns of this shape.
func (s shape) appendEnds(b []byte, entries string) []byte {
	for _, ends := range s {
		var part string
		part, entries, _ = strings.Cut(entries, "|")
		b = append(b, part[:min(ends.prefix, len(part))]...)
		b = append(b, part[max(0, len(part)-ends.suffix):]...)
	}
	return b
}

func (j *journal) addChange(c *change) {
	c.record = c.encode()
	j.count(c.record, 1)
	if j.byLimit == nil {
		j.byLimit = map[limitName]*changeIndex{}
		j.byFilter = map[uint16]int{}
	}
	j.byFilter[c.limit.filter]++
	if j.byLimit[c.limit] == nil {
		j.byLimit[c.limit] = &changeIndex{longest: c}
	}
	j.byLimit[c.limit].add(c)
}

// removeChange removes the oldest change.
func (j *journal) removeChange(c *change) {
	j.count(c.record, -1)
	j.byFilter[c.limit.filter]--
	index := j.byLimit[c.limit]
	index.remove(c)
	if len(index.ofAll) == 0 && len(index.byEnds) == 0 {
		delete(j.byLimit, c.limit)
	}
}

func (index *changeIndex) add(c *change) {
	if c.edit != index.longest.edit || c.lasts > index.longest.lasts {
		index.longest = c
	}
	if c.keys == "" {
		index.ofAll = append(index.ofAll, c)
		return
	}
	s, ends := shapeOf(c.keys)
	if !slices.ContainsFunc(index.shapes, func(other shape) bool { return slices.Equal(s, other) }) {
		index.shapes = append(index.shapes, s)
	}
	if index.byEnds == nil {
		index.byEnds = map[string]map[rules.KeySet][]*change{}
	}
	if index.byEnds[ends] == nil {
		index.byEnds[ends] = map[rules.KeySet][]*change{}
	}
	index.byEnds[ends][c.keys] = append(index.byEnds[ends][c.keys], c)
}

func (index *changeIndex) remove(c *change) {
	if c.keys == "" {
		index.ofAll = withoutFirst(index.ofAll, c)
		return
	}
	_, ends := shapeOf(c.keys)
	byKeys := index.byEnds[ends]
	byKeys[c.keys] = withoutFirst(byKeys[c.keys], c)
	if len(byKeys[c.keys]) == 0 {
		delete(byKeys, c.keys)
	}
	if len(byKeys) == 0 {
		delete(index.byEnds, ends)
	}
}

// latest returns the last change of a key up to a version, or nil. The index may be nil.
func (index *changeIndex) latest(entries string, version uint64) *change {
	if index == nil {
		return nil
	}
	found := lastUpTo(index.ofAll, version)
	var buf [256]byte
	for _, s := range index.shapes {
		for keys, all := range index.byEnds[string(s.appendEnds(buf[:0], entries))] {
			if c := lastUpTo(all, version); c.overrides(found) && keys.Has(entries) {
				found = c
			}
		}
	}
	return found
}

// lastUpTo returns the last of some changes that is not later than a version, or nil.
func lastUpTo(all []*change, version uint64) *change {
	byVersion := func(c *change, v uint64) int { return cmp.Compare(c.version(), v) }
	end, _ := slices.BinarySearchFunc(all, version+1, byVersion)
	if end == 0 {
		return nil
	}
	return all[end-1]
}

// overrides reports whether c is of a later edit than other, or precedes it in the same edit. Both may be nil.
func (c *change) overrides(other *change) bool {
	if c == nil || c.version() != other.version() {
		return c.version() > other.version()
	}
	return c.order < other.order
}

// version returns the configuration that made the change, or 0 for nil.
func (c *change) version() uint64 {
	if c == nil {
		return 0
	}
	return c.edit.version
}
