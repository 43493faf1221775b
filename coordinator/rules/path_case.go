package rules

import (
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Express and ASP.NET route /Login to the handler of /login, so a limit on that path must count both. A value that
// begins with a slash and matches nothing as written is matched again without regard to case. It is then rewritten to
// the rule's spelling, like the values in source.go. What a wildcard matches keeps its case here, and only rate
// limits fold it (path_counter.go):
//
//	request      rules                      counted as
//	/Login       /login                     /login
//	/USERS/Ann   /users/*                   /users/Ann
//	/Docs        /docs and /Docs            /Docs
//	/api/Login   /api/login and /api/*      /api/login
//
// The last row is the only way to leave a match as written: from a pattern to a narrower value inside of it.

// pathIndex finds the children of a node by their folded values.
type pathIndex struct {
	once sync.Once
	// folded has a child for each of them. Its pieces are folded.
	folded *node
	// pieces has the literals of each of those children as the rule spells them.
	pieces map[*node][]string
}

func isPath(value string) bool { return strings.HasPrefix(value, "/") }

// ignoresPathCase reports whether the descriptor's value can match a path in another case.
func (n *node) ignoresPathCase() bool {
	isPattern := strings.HasPrefix(n.value, "*") && !n.ranged
	return (isPath(n.value) || isPattern) && !n.asEnvoyproxy
}

// notePaths records whether the children of n have paths, so that other requests skip all of this file.
func (s *Set) notePaths(n *node) {
	for _, c := range n.children {
		if c.ignoresPathCase() {
			n.hasPaths = true
			s.hasPaths = true
			s.hasCapitals = s.hasCapitals || !caseless.IsLowerASCII(c.value)
			n.hasCapitals = n.hasCapitals || !caseless.IsLowerASCII(c.value)
		}
	}
}

// mayRecase reports whether some entry may be a path of the rules in another case.
func (s *Set) mayRecase(entries []Entry) bool {
	return s.hasPaths && slices.ContainsFunc(entries, func(e Entry) bool { return mayDifferInCase(e, s.hasCapitals) })
}

func mayDifferInCase(e Entry, rulesHaveCapitals bool) bool {
	return isPath(e.Value) && (rulesHaveCapitals || !caseless.IsLowerASCII(e.Value))
}

// recased returns e in the case of the child of n that it matches without regard to case, or else e.
func (n *node) recased(e Entry, form normal.Form) Entry {
	if !n.hasPaths || !mayDifferInCase(e, n.hasCapitals) {
		return e
	}
	written := n.child(n.normalized(e, form))
	hasMatch := written != nil && written.value != ""
	if hasMatch && (written.pieces == nil || written.asEnvoyproxy || !written.coversSibling()) {
		return e
	}
	recased := Entry{e.Key, n.pathsFor(form).recased(e, form)}
	if hasMatch && recased != e && !fits(written.pieces, n.normalized(recased, form).Value) {
		return e
	}
	return recased
}

// coversSibling reports whether the pattern of n has a narrower value beside it.
func (n *node) coversSibling() bool {
	s := &n.spelled
	s.coversOnce.Do(func() {
		isNarrower := func(c *node) bool { return c != n && c.ignoresPathCase() && fits(n.pieces, c.value) }
		s.coversSibling = slices.ContainsFunc(n.parent.byKey[n.key], isNarrower)
	})
	return s.coversSibling
}

// pathsFor returns the index for values of a form, which it builds on first use.
func (n *node) pathsFor(form normal.Form) *pathIndex {
	spellings := n.spellings()
	x := &spellings.literalPaths
	isNormalized := form == normal.Path || form == normal.Directory
	if isNormalized {
		x = &spellings.normalizedPaths
	}
	x.once.Do(func() {
		x.folded = new(node)
		x.pieces = map[*node][]string{}
		for _, c := range n.children {
			switch {
			case !c.ignoresPathCase():
			case isNormalized:
				x.add(c.key, normalizeRuleValue(normal.Path, c.value))
			default:
				x.add(c.key, c.value)
			}
		}
		x.folded.indexPatterns()
	})
	return x
}

// add indexes a value, unless an earlier one differs from it only in case.
func (x *pathIndex) add(key, value string) {
	c := &node{key: key, value: caseless.Path(value)}
	if x.folded.exact[Entry{c.key, c.value}] == nil {
		x.folded.add(c)
		x.pieces[c] = strings.Split(value, "*")
	}
}

// recased returns the value of e with the literals of the indexed value that it matches, or else unchanged.
func (x *pathIndex) recased(e Entry, form normal.Form) string {
	folded := Entry{e.Key, caseless.Path(e.Value)}
	match := x.folded.child(folded)
	if form == normal.Directory && (match == nil || match.pieces != nil) {
		directory := Entry{e.Key, folded.Value + "/"}
		if c := x.folded.pattern(directory); c != nil && (match == nil || x.folded.precedes(c, match)) {
			return overwriteLiterals(e.Value+"/", directory.Value, c.pieces, x.pieces[c])[:len(e.Value)]
		}
	}
	switch {
	case match == nil:
		return e.Value
	case match.pieces == nil:
		return x.pieces[match][0]
	case slices.Equal(match.pieces, x.pieces[match]) && folded == e:
		return e.Value
	}
	return overwriteLiterals(e.Value, folded.Value, match.pieces, x.pieces[match])
}

// overwriteLiterals writes the literals of a pattern into value, where its folded form has their folded forms.
func overwriteLiterals(value, folded string, foldedPieces, pieces []string) string {
	text := []byte(value)
	last := len(pieces) - 1
	at := 0
	for i, piece := range pieces[:last] {
		at += strings.Index(folded[at:], foldedPieces[i])
		at += copy(text[at:], piece)
	}
	copy(text[len(text)-len(pieces[last]):], pieces[last])
	return string(text)
}
