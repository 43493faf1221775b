package rules

import (
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// The key of a rate has a generation, which is 0 and not written in most keys. It rises when no rate has counted the
// key for a time, or when the rate gets another enforcement. So a key that has ended never comes back, and nothing
// that regions or the ledger still have of it can count again. Budgets have no generations, and overrides
// one for each enforcement.
//
// Keys do not name their rule. So an edit that moves a key to another rule keeps its generation, and with it its
// count. generation_after_edit.go works that out.

// generation is what a rate knows of the generations of its keys.
type generation struct {
	number uint64
	// later are the keys with a higher number. They have come back to a rate that stayed, for example when the rule
	// that exempted a customer was removed.
	later []laterKeys
}

type laterKeys struct {
	keys   keyPattern
	number uint64
}

// of returns the generation of a key. entries are those of EntriesOf.
func (g *generation) of(entries string) uint64 {
	number := g.number
	for _, some := range g.later {
		if some.number > number && some.keys.matches(entries) {
			number = some.number
		}
	}
	return number
}

// ofBytes is of for a key that is being built. It copies nothing in the usual case.
func (g *generation) ofBytes(entries []byte) uint64 {
	if len(g.later) == 0 {
		return g.number
	}
	return g.of(string(entries))
}

// raise gives some keys at least this number. An empty pattern stands for all.
func (g *generation) raise(keys string, number uint64) {
	if number <= g.number {
		return
	}
	if keys == "" {
		g.number = number
		g.later = slices.DeleteFunc(g.later, func(some laterKeys) bool { return some.number <= number })
		return
	}
	i := slices.IndexFunc(g.later, func(some laterKeys) bool { return some.keys.text == keys })
	if i < 0 {
		g.later = append(g.later, laterKeys{newKeyPattern(keys), number})
		return
	}
	g.later[i].number = max(g.later[i].number, number)
}

// keyPattern is a pattern for the results of EntriesOf. Without a star it stands for one key.
type keyPattern struct {
	text   string
	pieces []string // around the stars
}

func newKeyPattern(text string) keyPattern { return keyPattern{text, strings.Split(text, "*")} }

func (p keyPattern) isOneKey() bool { return len(p.pieces) == 1 }

func (p keyPattern) matches(entries string) bool {
	if p.isOneKey() {
		return p.text == entries
	}
	return fits(p.pieces, entries)
}

// overlaps reports whether some key matches both patterns.
func (p keyPattern) overlaps(other keyPattern) bool {
	if p.isOneKey() || other.isOneKey() {
		return p.matches(other.text) || other.matches(p.text)
	}
	return overlap(p.pieces, other.pieces)
}

// Stamp gives the rates their generations, in place of those that they had. It is the last step of reading a set:
// call it before the set is shared, and before With.
func (s *Set) Stamp(all []quota.Generation) {
	for _, r := range s.Rules() {
		for i := range r.Limits {
			r.Limits[i].generation = generation{}
		}
	}
	if len(all) == 0 {
		return
	}
	byID := s.rulesByID()
	for _, g := range all {
		if l := byID[g.Rule].limitCalled(g.Limit); l != nil {
			l.generation.raise(g.Keys, g.Number)
		}
	}
}

// InGeneration returns a key with the generation in which these rules count it.
func (s *Set) InGeneration(k quota.Key) quota.Key {
	d, err := DecodeKey(k)
	if err != nil || !d.Override.IsZero() {
		return k
	}
	l := s.counting(d.Domain, d.Parts).limitCalled(d.Limit)
	if l == nil {
		return k
	}
	d.Generation = l.generation.of(EntriesOf(k))
	return d.Key()
}

// GenerationOf returns the generation in a key.
func GenerationOf(k quota.Key) uint64 {
	_, limit, _ := strings.Cut(string(k), "#")
	limit, _, _ = strings.Cut(limit, "#")
	limit, _, _ = strings.Cut(limit, "*")
	_, text, found := strings.Cut(limit, "=")
	if !found {
		return 0
	}
	number, _ := parseReset(text)
	return number
}

// appendName appends what follows the entries of a key: the name of its limit, and its generation. It reports whether
// there was anything to append.
func appendName(dst []byte, name string, generation uint64) (key []byte, named bool) {
	if generation == 0 {
		return appendLimit(dst, name), name != ""
	}
	dst = appendEscaped(append(dst, '#'), name)
	return strconv.AppendUint(append(dst, '='), generation, 10), true
}
